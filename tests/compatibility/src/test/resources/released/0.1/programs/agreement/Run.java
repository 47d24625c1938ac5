package agreement;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.coordination.Member;
import io.consenso.coordination.agreement.*;
import io.consenso.testkit.simulation.*;
import java.time.Duration;
import java.util.*;
import java.util.function.*;

public class Run {
    static final List<String> DECISIONS = new ArrayList<>();

    public static void main(String[] args) {
        decide("generals", Run::generals);
        decide("vector", member -> {
            Bytes reading = Bytes.ofUtf8("of " + member.self());
            // block interactive-consistency-1
        });
        decide("consensus", member -> {
            Bytes value = Bytes.ofUtf8("of " + member.self());
            // block synchronous-consensus-1
        });
    }

    /** The block is what the commander does. The others only join and wait. */
    static void generals(Member member) {
        PeerId commander = member.peers().get(0);
        Bytes attack = Bytes.ofUtf8("attack");
        Bytes retreat = Bytes.ofUtf8("retreat");
        if (member.self().equals(commander)) {
            // block byzantine-generals-1
            general.decision().thenAccept(decision -> use(decision.value()));
        } else {
            ByzantineGenerals.join(member, ByzantineOptions.oral(commander, 1, retreat))
                    .decision().thenAccept(decision -> use(decision.value()));
        }
    }

    static void use(Bytes value) {
        DECISIONS.add(value.toUtf8());
    }

    static void use(Map<PeerId, Bytes> vector) {
        DECISIONS.add(vector.values().stream().map(Bytes::toUtf8).sorted().toList().toString());
    }

    static void decide(String name, Consumer<Member> program) {
        DECISIONS.clear();
        try (Simulation simulation = new Simulation(1)) {
            SimulatedGroup.of(simulation, 4, (node, peers) -> {
                program.accept(new Member(name, node.peer(), peers, node.transport(), node.host()));
                return name;
            }).start();
            simulation.run(Duration.ofMinutes(1));
        }
        System.out.println(name + ": " + DECISIONS.size() + " decide " + Set.copyOf(DECISIONS));
    }
}
