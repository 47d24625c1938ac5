package guides;

import io.consenso.*;
import io.consenso.autopilot.*;
import io.consenso.raft.Raft;
import io.consenso.runtime.*;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.transport.netty.NettyTransport;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Starts a member from a list of addresses, and waits until it is ready. */
public class Members extends Local {
    public static void main(String[] args) throws Exception {
        PORT = freePort();
        PeerId self = a;
        Path directory = Path.of("member");
        // block using-a-replica-1
        try (node; autopilot) {
            System.out.println("tickets: " + replica.typed(Tickets.SCHEMA).propose(new Tickets.Order(2)).get().left());
            // block monitoring-5
            System.out.println("commands wait for: " + holds);
            var state = new Counter();
            Replica counter = ready(node.replica("counter").engine(Raft.engine()).stateMachine(state).start());
            System.out.println("counted: " + counter.typed(state.schema()).propose(1L).get());
        }
    }
}
