// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.benchmark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import org.junit.jupiter.api.Test;

class PlanTest {
    @Test
    void optionsReplaceDefaults() {
        Plan plan = new Plan(List.of("inflight=1,64", "systems=limit-echo"));
        assertThat(plan.numbers("inflight")).containsExactly(1, 64);
        assertThat(plan.texts("systems")).containsExactly("limit-echo");
        assertThat(plan.number("rounds")).isEqualTo(5);
    }

    @Test
    void optionsReplaceThoseOfAShortRun() {
        Plan plan = new Plan(List.of("rounds=2", "short"));
        assertThat(plan.number("rounds")).isEqualTo(2);
        assertThat(plan.numbers("bytes")).containsExactly(128);
    }

    @Test
    void argumentsCreateTheSamePlan() {
        Plan plan = new Plan(List.of("short", "jvm=-Xmx1g -Xlog:gc"));
        assertThat(new Plan(plan.arguments()).arguments()).isEqualTo(plan.arguments());
        assertThat(plan.texts("jvm")).containsExactly("-Xmx1g", "-Xlog:gc");
    }

    @Test
    void unknownOptionsAndSystemsAreRefused() {
        assertThatIllegalArgumentException().isThrownBy(() -> new Plan(List.of("tests=writes")));
        assertThatIllegalArgumentException().isThrownBy(() -> new Plan(List.of("tests=open")));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new Plan(List.of("depths=1")))
                .withMessageStartingWith("unknown option 'depths=1'; options are short systems=consenso-raft,");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Systems.isPeer("zab"))
                .withMessageStartingWith("no system 'zab'; systems are consenso-raft,consenso-paxos");
    }
}
