package guides;

import io.consenso.*;
import io.consenso.micrometer.*;
import io.consenso.partitions.*;
import io.consenso.raft.Raft;
import io.consenso.runtime.*;
import io.consenso.spi.Transport;
import io.consenso.transport.netty.NettyTransport;
import java.net.InetSocketAddress;

/** Runs partitions on one node, and calls them there and from a client. */
public class Spread extends Local {
    static final ReplicaOptions PATIENT = ReplicaOptions.builder().requestTimeout(java.time.Duration.ofMinutes(2)).build();

    public static void main(String[] args) throws Exception {
        try (Node node = node("spread")) {
            // block partitions-1
            tickets.close();
        }
        try (Node node = node("spread", PORT);
                HttpEndpoint http = HttpEndpoint.start(node, new InetSocketAddress("127.0.0.1", freePort()));
                Partitions orders = Partitions.builder("tickets")
                        .partitions(4)
                        .copies(1)
                        .engine(Raft.engine())
                        .options(PATIENT.toBuilder().servesClients(true).build())
                        .stateMachine(partition -> new Tickets())
                        .start(node, members)) {
            // block monitoring-2
            await("all partitions have leaders", () -> orders.replicas().size() == 4
                    && orders.replicas().values().stream().allMatch(replica -> replica.health().isReady()));
            // block partitions-2
            long used = orders.queryAll(Bytes.EMPTY, ReadMode.LINEARIZABLE).get().stream()
                    .filter(reply -> Tickets.SCHEMA.replies().decode(reply).left() < 500)
                    .count();
            System.out.println("partitions: " + orders.count()
                    + ", left: " + orders.of("concert-7").typed(Tickets.SCHEMA).query().get().left()
                    + ", partitions with orders: " + used
                    + ", metrics: " + http.registry().getMeters().stream().anyMatch(meter -> meter.getId().getName().contains("partition")));
        }
    }
}
