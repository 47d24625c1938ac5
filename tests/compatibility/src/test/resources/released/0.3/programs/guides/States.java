package guides;

import com.google.protobuf.Timestamp;
import io.consenso.*;
import io.consenso.client.*;
import io.consenso.paxos.Paxos;
import io.consenso.raft.Raft;
import io.consenso.runtime.*;
import io.consenso.spi.Transport;
import io.consenso.storage.rocksdb.state.TableView;
import io.consenso.testkit.trial.Trial;
import io.consenso.transport.netty.NettyTransport;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;

/** Runs the state machines of the guides: typed, on disk, and with timers and events. */
public class States extends Local {
    static final BlockingQueue<String> EVENTS = new LinkedBlockingQueue<>();

    public static void main(String[] args) throws Exception {
        // block README-2
        System.out.println("the counter passed its trial");
        var peers = peers(a);
        for (int start = 0; start < 2; start++) {
            try (Node node = node("states", a, peers)) {
                onDisk(node);
                variant(node, "tuned", new TunedInventory());
                variant(node, "switched", new SwitchedInventory());
            }
        }
        try (Node node = node("states", a, peers)) {
            typed(node.replica("tickets").engine(Paxos.engine()).stateMachine(new Tickets()).start());
            // block remote-client-1
            node.replica("seat").engine(Raft.engine()).stateMachine(new Seat()).options(options).start();
            try (Transport transport = NettyTransport.client("127.0.0.1:" + peers.get(a).getPort());
                    Client client = Client.open(transport, "seat")) {
                feed(client, EventPosition.FIRST);
            }
        }
    }

    static void onDisk(Node node) throws Exception {
        // block state-on-disk-2
        System.out.println("tools: " + inventory.query("tools/").get());
    }

    static void variant(Node node, String group, Inventory state) throws Exception {
        Replica replica = node.replica(group).engine(Paxos.engine()).stateMachine(state).start();
        replica.typed(Inventory.SCHEMA).propose("tools/saw").get();
        replica.typed(Inventory.SCHEMA).propose("fruit/fig").get();
        replica.checkpoint().get();
        Object tools = replica.read(TableView.class, view -> {
            // block state-on-disk-3
            return lastTen.stream().map(row -> row.getKey() + " " + row.getValue()).toList();
        }).get();
        System.out.println(group + ": " + tools + ", empty shelves: " + Reports.emptyShelves(replica).get());
    }

    static void use(String key) {
        System.out.print(key + ", ");
    }

    static void typed(Replica replica) throws Exception {
        // block typed-commands-2
        Throwable refusal = tickets.propose(new Tickets.Order(499)).handle((reply, failure) -> failure).get();
        System.out.println("tickets: " + left + ", refused: " + refusal.getMessage().contains("498 are left"));
        System.out.println("seconds: " + Codecs.TIME.decode(Codecs.TIME.encode(Timestamp.newBuilder().setSeconds(7).build())).getSeconds());
    }

    static void feed(Client client, EventPosition stored) throws Exception {
        // block timers-and-change-feeds-2
        client.typed(Seat.SCHEMA).propose("reserve").get();
        client.typed(Seat.SCHEMA).propose("pay").get();
        System.out.println("the seat is " + EVENTS.poll(2, TimeUnit.MINUTES) + ", then " + EVENTS.poll(2, TimeUnit.MINUTES));
    }

    static void store(String event, String position) {
        EVENTS.add(event);
    }
}
