package guides;

import io.consenso.*;
import io.consenso.autopilot.*;
import io.consenso.raft.Raft;
import io.consenso.runtime.*;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.transport.netty.NettyTransport;
import java.net.InetSocketAddress;
import java.nio.file.*;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;

/** Founds groups and changes their members, by hand and with the autopilot. */
public class Members extends Local {
    static final List<Node> NODES = new ArrayList<>();

    /** The port of the member d. */
    static int PORT;

    public static void main(String[] args) throws Exception {
        byHand();
        withWitness();
        withAutopilot();
    }

    static void byHand() throws Exception {
        var peers = peers(a, b, c, d);
        PORT = peers.remove(d).getPort();
        List<Replica> founders = new ArrayList<>();
        for (PeerId id : List.of(a, b, c)) {
            founders.add(found(id, peers, Path.of("by-hand", id.value())));
        }
        Replica joined = join(Path.of("by-hand", "d"));
        Replica replica = leadWith(founders.get(0));
        {
            // block using-a-replica-3
            reply.get();
            state.get();
        }
        // block change-a-running-group-2
        System.out.println("voters: " + replica.status().membership().voters() + ", d reads " + read(joined));
        // block operating-1
        await("b leads", () -> joined.status().leader().equals(Optional.of(b)));
        closeNodes();
    }

    static Replica found(PeerId self, Map<PeerId, InetSocketAddress> peers, Path directory) throws Exception {
        // block using-a-replica-2
        NODES.add(node);
        return replica;
    }

    static Replica join(Path directory) throws Exception {
        // block change-a-running-group-1
        NODES.add(node);
        return replica;
    }

    static Replica leadWith(Replica first) throws Exception {
        await("the group is ready", () -> first.health().isReady());
        first.admin().transferLeadership(a).get();
        read(first);
        return first;
    }

    static long read(Replica replica) throws Exception {
        // block reads-1
        return fresh.get().toLong();
    }

    static void withWitness() throws Exception {
        var peers = peers(a, b, c);
        List<Replica> replicas = new ArrayList<>();
        for (PeerId id : List.of(a, b, c)) {
            Node node = node("witness", id, peers);
            NODES.add(node);
            // block two-machines-and-a-witness-1
            replicas.add(replica);
        }
        leadWith(replicas.get(0)).propose(Bytes.ofLong(5)).get();
        System.out.println("witnesses: " + replicas.get(0).status().membership().witnesses());
        closeNodes();
        recover(a, peers, Path.of("witness", "a"));
        try (Node node = node("witness", a, peers)) {
            // block two-machines-and-a-witness-1
            System.out.println("a alone reads " + read(replica));
            // block operating-3
        }
    }

    static void recover(PeerId self, Map<PeerId, InetSocketAddress> peers, Path directory) throws Exception {
        var out = System.out;
        System.setOut(System.err);
        // block operating-2
        System.setOut(out);
    }

    /** Founds a group of one, and lets it grow by a change of the file. */
    static void withAutopilot() throws Exception {
        var peers = peers(a, d);
        PORT = peers.remove(d).getPort();
        Path members = Files.writeString(Path.of("members"), "# the counter\nd=127.0.0.1:" + PORT + "\n");
        Path directory = Path.of("autopilot", "d");
        // block autopilot-1
        NODES.add(node);
        await("the group is founded", () -> replica.health().isReady());
        replica.propose(Bytes.ofLong(3)).get();

        Path next = Path.of("members.new");
        Files.writeString(next, Files.readString(members) + "a=127.0.0.1:" + peers.get(a).getPort() + " # new\n");
        Files.move(next, members, StandardCopyOption.ATOMIC_MOVE);
        Node second = node("autopilot", a, peers);
        NODES.add(second);
        Autopilot added = Autopilot.start(
                second.replica("counter").engine(Raft.engine()).stateMachine(new Counter()),
                WantedMembers.file(members),
                AutopilotOptions.defaults().withMayFound(false));
        await("a is a voter", () -> added.replica().health().isReady() && replica.status().membership().voters().contains(a));
        System.out.println("the autopilot has added a, which reads " + read(added.replica()));
        Autopilot.closeAll(List.of(autopilot, added));
        closeNodes();
    }

    static void closeNodes() throws Exception {
        while (!NODES.isEmpty()) {
            NODES.remove(NODES.size() - 1).close();
        }
    }
}
