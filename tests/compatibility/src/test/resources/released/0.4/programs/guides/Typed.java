package guides;

import com.google.protobuf.Timestamp;
import io.consenso.*;
import io.consenso.autopilot.*;
import io.consenso.client.*;
import io.consenso.jackson2.Jackson2Codec;
import io.consenso.jackson3.Jackson3Codec;
import io.consenso.paxos.Paxos;
import io.consenso.protobuf.ProtobufCodec;
import io.consenso.raft.Raft;
import io.consenso.runtime.*;
import io.consenso.spi.Transport;
import io.consenso.testkit.trial.*;
import io.consenso.transport.netty.NettyTransport;
import java.io.InputStream;
import java.time.Duration;
import java.util.concurrent.*;

/** Runs state machines with their own types and codecs, in tests, on a member and through a client. */
public class Typed extends Local {
    static class Queue extends SimpleStateMachine<Jobs.Change, Jobs.Answer> {
        Queue() { super(Jobs.SCHEMA); }

        @Override protected Jobs.Answer apply(Jobs.Change change) {
            return new Jobs.JobId(((Jobs.Submit) change).payload().length());
        }

        @Override public Snapshot snapshot() { return out -> {}; }
        @Override public void restore(InputStream in) {}
    }

    public static void main(String[] args) throws Exception {
        // block README-2
        System.out.println("the counter passed its trial");
        // block test-under-every-fault-1
        System.out.println("the tickets passed their trial");
        // block test-under-every-fault-3
        try (Node node = node("typed")) {
            Counted counted = new Counted(new Tickets());
            try (var autopilot = Autopilot.start(node.replica("local").engine(Paxos.engine()).stateMachine(counted), members)) {
                ready(autopilot.replica());
                local(autopilot, counted);
            }
            remote(node);
            codecs();
            Replica replica = ready(node.replica("jobs").engine(Raft.engine()).stateMachine(new Queue()).start());
            // block typed-commands-4
            System.out.println("job: " + id.get());
        }
    }

    static void use(long left) {
        System.out.println("the driver has " + left + " left");
    }

    static void local(Autopilot autopilot, Counted counted) throws Exception {
        // block typed-commands-2
        System.out.println("tickets: " + left + ", then " + stillLeft);
        var ticketsElsewhere = tickets;
        // block reads-2
        tickets.propose(new Tickets.Order(1)).get();
        Throwable refusal = tickets.propose(new Tickets.Order(499)).handle((reply, failure) -> failure).get();
        var rejected = (ConsensusException.Rejected) (refusal instanceof CompletionException ? refusal.getCause() : refusal);
        System.out.println("refused: " + rejected.code().orElseThrow() + ", commands: " + counted.commands);
    }

    static void remote(Node node) throws Exception {
        // block remote-client-1
        try (Transport transport = NettyTransport.client("127.0.0.1:" + PORT);
                Client client = Client.open(transport, "tickets", ClientOptions.defaults().withRequestTimeout(Duration.ofMinutes(2)))) {
            // block remote-client-4
            client.typed(Tickets.SCHEMA).propose(new Tickets.Order(4)).get();
            System.out.println("a remote client follows new histories");
        }
        // block remote-client-2
    }

    static void codecs() {
        Bytes json = Jackson2Codec.of(Tickets.Order.class).encode(new Tickets.Order(2));
        Codec<Timestamp> time = ProtobufCodec.of(Timestamp.class);
        System.out.println("JSON: " + json.toUtf8()
                + ", the same with Jackson 3: " + json.equals(Jackson3Codec.of(Tickets.Order.class).encode(new Tickets.Order(2)))
                + ", seconds: " + time.decode(time.encode(Timestamp.newBuilder().setSeconds(7).build())).getSeconds());
    }
}
