import io.consenso.*;
import io.consenso.autopilot.*;
import io.consenso.raft.Raft;
import io.consenso.runtime.Node;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.transport.netty.NettyTransport;
import java.io.*;
import java.nio.file.Path;
import java.time.Duration;

final class Counter extends SimpleStateMachine<Long, Long> {
    static final String MEMBERS = "a=127.0.0.1:7001, b=127.0.0.1:7002, c=127.0.0.1:7003";
    private long value;

    Counter() { super(Codec.LONG, Codec.LONG); }

    @Override protected Long apply(Long amount) { return value += amount; }
    @Override protected Long answer() { return value; }
    @Override public Snapshot snapshot() { return Bytes.ofLong(value)::writeTo; }
    @Override public void restore(InputStream in) throws IOException { value = Bytes.readFrom(in).toLong(); }

    public static void main(String[] args) throws Exception {
        if (args.length != 1 || !args[0].matches("a|b|c")) throw new IllegalArgumentException("pass one of [a, b, c]");
        var state = new Counter();
        var storage = RocksStorage.at(Path.of("data/counter/raft", args[0]));
        try (var node = Node.start(NettyTransport.bind(PeerId.of(args[0]), MEMBERS), storage);
                var autopilot = Autopilot.start(
                        node.replica("counter").engine(Raft.engine()).stateMachine(state), WantedMembers.of(MEMBERS))) {
            autopilot.replica().awaitReady(Duration.ofMinutes(5));
            var counter = autopilot.replica().typed(state.schema());
            System.out.println(node.self() + " counts " + counter.propose(1L).get());
            System.in.read(); // a member until Enter is pressed or the input ends
        }
    }
}
