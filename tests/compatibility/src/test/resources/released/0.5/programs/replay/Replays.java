package replay;

import static org.assertj.core.api.Assertions.assertThat;
import static replay.JobQueue.*;

import guides.Local;
import io.consenso.raft.Raft;
import io.consenso.runtime.*;
import io.consenso.storage.rocksdb.ReadOnlyStorage;
import io.consenso.testkit.replay.LogReplay;
import io.consenso.testkit.simulation.*;
import java.io.*;
import java.nio.file.Path;
import java.time.*;
import java.util.Optional;

/** Archives a job queue, and replays the archive and the storage of a node. */
public class Replays extends Local {
    static final Enqueue ORDER = new Enqueue("k", "mail", "x", 2, Optional.empty());

    public static void main(String[] args) throws Exception {
        String archive = "archive";
        Instant claimedAt;
        try (var simulation = new Simulation(1)) {
            // block archive-1
            var nodes = SimulatedCluster.of(simulation, Raft.engine(), 1, JobQueue::new)
                    .options(ReplicaOptions.builder().version(2).build());
            var cluster = nodes.furtherGroup("jobs", Raft.engine(), peer -> new JobQueue())
                    .options(options.toBuilder().version(2).build());
            nodes.start();
            simulation.run(Duration.ofSeconds(5));
            submit(cluster, ORDER);
            claimedAt = Instant.ofEpochMilli(submit(cluster, new Claim("mail", "ann", 1_000)).changedAt());
            submit(cluster, new Claim("mail", "bob", 60_000));
            submit(cluster, new Finish(1, 2, true, "sent", 1_000));
        }
        // block replay-1
        // block replay-4
        System.out.println("claims among the writes: " + linesWith("Claim[", () -> {
            // block replay-2
        }));
        System.out.println("timers among the commands: " + linesWith("Due[", () -> {
            // block find-out-what-happened-1
        }));

        try (Node node = node("data/n1")) {
            var options = ReplicaOptions.builder().version(2).snapshotOnClose(false).build();
            ready(node.replica("jobs").options(options).engine(Raft.engine()).stateMachine(new JobQueue()).start())
                    .typed(SCHEMA).submit(ORDER).get();
        }
        var machine = new JobQueue();
        System.out.println("the storage has the order: " + (linesWith("Enqueue[", () -> {
            // block replay-5
        }) > 0));
    }

    static Job submit(SimulatedCluster<?> cluster, Change change) {
        var reply = cluster.propose(cluster.peer(1), SCHEMA.commands().encode(change));
        cluster.simulation().run(Duration.ofSeconds(5));
        return (Job) SCHEMA.replies().decode(cluster.await(reply, Duration.ZERO));
    }

    interface Block {
        void run() throws IOException;
    }

    /** Counts the printed lines that contain the text. */
    static long linesWith(String text, Block block) throws IOException {
        PrintStream out = System.out;
        var printed = new ByteArrayOutputStream();
        System.setOut(new PrintStream(printed, true));
        try {
            block.run();
        } finally {
            System.setOut(out);
        }
        return printed.toString().lines().filter(line -> line.contains(text)).count();
    }
}
