package guides;

import io.consenso.*;
import io.consenso.raft.Raft;
import io.consenso.runtime.*;
import io.consenso.testkit.trial.StateMachineDriver;
import java.io.*;
import java.time.Duration;
import java.util.concurrent.*;

/** Runs a named consumer and a lease. */
public class Effects extends Local {
    static final BlockingQueue<String> SENT = new LinkedBlockingQueue<>();

    static class Lease extends TypedStateMachine<String, String, String, String> {
        private String last = "";

        Lease() { super(Seat.SCHEMA); }

        @Override protected String apply(String holder, CommandContext<String, String> context) {
            if (!holder.startsWith("expire ")) {
                // block timers-and-change-feeds-2
            }
            return last = holder;
        }

        @Override protected String answer(String query) { return last; }
        @Override public Snapshot snapshot() { return Bytes.ofUtf8(last)::writeTo; }
        @Override public void restore(InputStream in) throws IOException { last = Bytes.readFrom(in).toUtf8(); }
    }

    public static void main(String[] args) throws Exception {
        try (Node node = node("effects")) {
            Replica replica = OnDisk.start(node, "seat", new Seat());
            // block timers-and-change-feeds-3
            replica.typed(Seat.SCHEMA).propose("reserve").get();
            replica.typed(Seat.SCHEMA).propose("pay").get();
            System.out.println("the outbox sends " + SENT.poll(2, TimeUnit.MINUTES) + ", then " + SENT.poll(2, TimeUnit.MINUTES));
        }
        try (var lease = StateMachineDriver.start(Raft.engine(), Seat.SCHEMA, Lease::new)) {
            lease.propose("ada");
            lease.advance(Duration.ofSeconds(20));
            System.out.println("the lease fires: " + lease.query(""));
        }
    }

    static void send(String event, String key) {
        SENT.add(event);
    }
}
