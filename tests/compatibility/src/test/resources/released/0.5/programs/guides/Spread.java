package guides;

import io.consenso.*;
import io.consenso.partitions.*;
import io.consenso.raft.Raft;
import io.consenso.runtime.*;
import io.consenso.storage.rocksdb.state.*;
import java.io.*;
import java.time.Duration;
import java.util.List;

/** Calls typed partitions, whose command changes the rows of an index that it scans. */
public class Spread extends Local {
    static final Schema<Long, Bytes, Long, String> schema = Schema.of(Codec.LONG, Codec.LONG).withEvents(Codec.UTF8);

    static class Salaries extends RocksStateMachine<Long, Bytes, Long, String> {
        Salaries() { super(Spread.schema, List.of(Payroll.SALARIES), List.of(Payroll.BY_SALARY)); }

        @Override protected Long apply(Long salary, Tables tables, CommandContext<Long, String> context) {
            tables.put(Payroll.SALARIES, "ann", salary);
            Payroll.raise(tables);
            context.emit("raised");
            return tables.get(Payroll.SALARIES, "ann").orElseThrow();
        }

        @Override protected Long answer(Bytes query, TableView view) { return view.get(Payroll.SALARIES, "ann").orElse(0L); }
    }

    public static void main(String[] args) throws Exception {
        PrintStream out = System.out;
        try (Node node = node("spread");
                Partitions partitions = Partitions.builder("accounts")
                        .partitions(2)
                        .copies(1)
                        .engine(Raft.engine())
                        .options(ReplicaOptions.builder().requestTimeout(Duration.ofMinutes(2)).build())
                        .stateMachine(partition -> new Salaries())
                        .start(node, members)) {
            var events = new ByteArrayOutputStream();
            System.setOut(new PrintStream(events, true));
            // block partitions-2
            await("the consumer has printed an event", () -> events.toString().contains("\n"));
            out.println("salary: " + reply + ", totals: " + totals + ", event: " + events.toString().lines().findFirst().orElseThrow());
        } finally {
            System.setOut(out);
        }
    }
}
