// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.availability;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.consenso.ConsensusException;
import io.consenso.GroupCalls;
import io.consenso.testkit.history.Operation.Kind;
import io.consenso.tests.processes.load.Audit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

/** Shows that the checks of the load pass for a correct store, and fail for each kind of wrong one. */
class RoundTest {
    private final Store store = new Store();
    private final Audit audit = new Audit();
    private final RandomGenerator random = new SplittableRandom(1);
    private List<GroupCalls> groups = Collections.nCopies(1, null);
    private final Round round = new Round(store, audit);

    /** All writes in their order. It needs no group. */
    private static final class Store implements Lists {
        final List<Map.Entry<String, Long>> log = new ArrayList<>();
        ConsensusException failure;
        long readsBehind;

        @Override
        public long append(GroupCalls group, String name, long token) throws ExecutionException {
            log.add(Map.entry(name, token));
            if (failure != null) {
                throw new ExecutionException(failure);
            }
            return tokens(group, name).size();
        }

        @Override
        public long length(GroupCalls group, String name) {
            return tokens(group, name).size() - readsBehind;
        }

        @Override
        public List<Long> tokens(GroupCalls group, String name) {
            return log.stream()
                    .filter(write -> write.getKey().equals(name))
                    .map(Map.Entry::getValue)
                    .toList();
        }
    }

    private void steps(Kind kind, int count) throws InterruptedException {
        for (int i = 0; i < count; i++) {
            round.step(0, groups, kind, random);
        }
    }

    private int check() throws Exception {
        return round.check(round.read(groups));
    }

    private void assertFails(String words) {
        assertThatIllegalStateException().isThrownBy(this::check).withMessageContaining(words);
    }

    @Test
    void aWriteOfUnknownOutcomeMayBeThereOrNot() throws Exception {
        steps(Kind.COMMAND, 20);
        store.failure = new ConsensusException.OutcomeUnknown("late");
        steps(Kind.COMMAND, 2);
        store.log.remove(21);
        store.failure = null;
        steps(Kind.QUERY, 20);
        steps(Kind.COMMAND, 20);
        assertThat(check()).isZero();
        assertThat(round.acknowledgedCount()).isEqualTo(40);
    }

    @Test
    void aLoadWithoutRequestsDoesNotPass() {
        assertFails("nothing was written");
    }

    @Test
    void aStaleReadFails() throws Exception {
        steps(Kind.COMMAND, 20);
        store.readsBehind = 1;
        steps(Kind.QUERY, 1);
        assertFails("not linearizable");
    }

    @Test
    void aLostWriteFails() throws Exception {
        steps(Kind.COMMAND, 20);
        store.log.remove(19);
        assertFails("lost: write 19");
    }

    @Test
    void aWriteThatIsAppliedTwiceFails() throws Exception {
        steps(Kind.COMMAND, 20);
        store.log.add(store.log.get(3));
        assertFails("applied twice: write 3");
    }

    @Test
    void aRefusedWriteThatIsAppliedFails() throws Exception {
        store.failure = new ConsensusException.Overloaded("full");
        steps(Kind.COMMAND, 1);
        assertFails("applied although it has failed");
    }

    @Test
    void anAnswerWithoutAMajorityFails() throws Exception {
        round.loseMajority();
        assertThatIllegalStateException()
                .isThrownBy(() -> steps(Kind.QUERY, 1))
                .withMessageContaining("while the majority is lost");
    }

    @Test
    void aRecoveryMayLoseOnlyTheLastWritesThatNotAllHad() throws Exception {
        steps(Kind.COMMAND, 10);
        round.replicated(audit.acknowledged());
        steps(Kind.COMMAND, 10);
        round.loseMajority();
        store.log.subList(10, 20).clear();
        assertThat(check()).isEqualTo(10);
        store.log.remove(9);
        assertFails("lost: write 9");
    }

    @Test
    void aRecoveryMayHaveEachPartitionAtAMomentOfItsOwn() throws Exception {
        groups = Collections.nCopies(2, null);
        steps(Kind.COMMAND, 40);
        Set<String> second = round.read(groups).get(1).keySet();
        store.log.removeIf(write -> second.contains(write.getKey()));
        assertFails("lost: write");
        round.loseMajority();
        assertThat(check()).isEqualTo(40 - store.log.size());
    }
}
