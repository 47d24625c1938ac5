package guides;

import io.consenso.*;
import io.consenso.autopilot.*;
import io.consenso.raft.Raft;
import io.consenso.runtime.*;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.storage.rocksdb.state.*;
import java.io.*;
import java.nio.file.*;
import java.time.Instant;
import java.util.concurrent.*;

/** Imports a state, and uses ordered keys, pages and indexes. */
public class OnDisk extends Local {
    static class Imported extends Inventory {
        @Override protected void readSnapshot(InputStream in, TableLoader tables) throws IOException {
            tables.put(STOCK, "tools/saw", Bytes.readFrom(in).toLong());
        }
    }

    static class Boiler extends RocksStateMachine<String, Bytes, String, Bytes> {
        Boiler() { super(Schema.of(Codec.UTF8, Codec.UTF8), Sensors.READINGS); }

        @Override protected String apply(String command, Tables tables, CommandContext<String, Bytes> context) {
            for (long second = 1; second <= 3; second++) {
                tables.put(Sensors.READINGS, new Sensors.Reading("boiler", Instant.ofEpochSecond(second)), second);
            }
            Object before = Sensors.newestFirst(tables, Instant.ofEpochSecond(2), "").values();
            Sensors.forget(tables, Instant.ofEpochSecond(3));
            return before + ", then " + Sensors.newestFirst(tables, Instant.EPOCH, "").values();
        }

        @Override protected String answer(Bytes query, TableView view) { return ""; }
    }

    static class Post extends Mailbox {
        @Override protected String apply(String id, Tables tables, CommandContext<String, Bytes> context) {
            if (id.isEmpty()) {
                while (dropSome(tables, "out")) {}
                return "" + tables.scan(MAILS.all()).count();
            }
            tables.put(MAILS, tables.scan(MAILS.all()).count() + 1, new Mail(id, "out", false));
            return find(tables, id).orElseThrow().id() + ", next: " + next(tables, "out").orElseThrow().getKey();
        }

        @Override protected String answer(Bytes query, TableView view) { return ""; }
    }

    public static void main(String[] args) throws Exception {
        Path file = Files.write(Path.of("stock.import"), Bytes.ofLong(41).toArray());
        Path directory = Path.of("on-disk");
        PeerId self = a;
        // block state-on-disk-5
        try (Node node = node("on-disk")) {
            var stock = start(node, "stock", new Imported()).typed(Inventory.SCHEMA);
            System.out.println("tools: " + stock.propose("tools/saw").get());
            System.out.println("readings: " + start(node, "boiler", new Boiler()).propose(Bytes.EMPTY).get().toUtf8());
            var post = start(node, "post", new Post()).typed(Schema.of(Codec.UTF8, Codec.UTF8));
            System.out.print("mail: " + post.propose("m1").get());
            try {
                post.propose("m1").get();
            } catch (ExecutionException e) {
                System.out.print(", duplicate: " + ((ConsensusException.Rejected) e.getCause()).code().orElseThrow());
            }
            System.out.println(", left: " + post.propose("").get());
        }
        try (Node node = node("inventory")) {
            // block state-on-disk-2
            autopilot.close();
        }
    }

    static Replica start(Node node, String group, ReplicatedState state) throws Exception {
        return ready(node.replica(group).engine(Raft.engine()).stateMachine(state).start());
    }
}
