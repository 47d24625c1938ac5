package styles;

import io.consenso.*;
import io.consenso.raft.Raft;
import io.consenso.testkit.simulation.*;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.*;
import java.util.function.*;

// block replication-styles-1

// block replication-styles-2

// block replication-styles-3

public class Run {
    public static void main(String[] args) {
        System.out.println(replies(Seats::new, "12a ada", "12a kurt"));
        System.out.println("door codes: " + Set.copyOf(replies(DoorCodes::new, "ada", "ada", "kurt")).size());
        System.out.println(replies(() -> new Menus(guest -> "soup for " + guest), "ada"));
    }

    static List<String> replies(Supplier<ReplicatedState> machine, String... commands) {
        try (Simulation simulation = new Simulation(1)) {
            var cluster = SimulatedCluster.of(simulation, Raft.engine(), 3, machine).start();
            return Arrays.stream(commands)
                    .map(command -> cluster.propose(PeerId.of("n1"), Bytes.ofUtf8(command)))
                    .map(reply -> cluster.await(reply, Duration.ofSeconds(20)).toUtf8())
                    .toList();
        }
    }
}
