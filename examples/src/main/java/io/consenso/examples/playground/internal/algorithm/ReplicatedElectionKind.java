// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.playground.internal.algorithm;

import io.consenso.Bytes;
import io.consenso.coordination.election.Election;
import io.consenso.coordination.election.ElectionListener;
import io.consenso.coordination.election.Leadership;
import io.consenso.coordination.election.ReplicatedElection;
import io.consenso.examples.Protocol;
import io.consenso.examples.playground.internal.run.Formula;
import io.consenso.examples.playground.internal.run.Journal;
import io.consenso.examples.playground.internal.run.ProcessContext;
import io.consenso.examples.playground.internal.run.ReplicatedService;
import io.consenso.examples.playground.internal.run.Timing;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Leader election with a replicated queue of candidates. */
public record ReplicatedElectionKind(Protocol protocol) implements ElectionKind {
    @Override
    public String title() {
        return "Leader election by a replicated queue, on " + protocol.word();
    }

    @Override
    public Election join(ProcessContext context) {
        ReplicatedService service = ReplicatedService.open(context, protocol);
        return new WithService(new ReplicatedElection(service.coordination(), "leader"), service);
    }

    @Override
    public String describe(Bytes frame) {
        return ReplicatedService.describe(protocol, frame);
    }

    @Override
    public Set<String> chatter() {
        return ReplicatedService.CHATTER;
    }

    @Override
    public long settledMillis(Timing timing) {
        return ReplicatedService.settledMillis(timing);
    }

    /** There is no formula: commands that wait at the same time share their messages. */
    @Override
    public List<Formula> formulas(Journal journal, int size, int live, boolean hasFaults) {
        return List.of();
    }

    private record WithService(Election election, ReplicatedService service) implements Election {
        @Override
        public Optional<Leadership> current() {
            return election.current();
        }

        @Override
        public void listen(ElectionListener listener) {
            election.listen(listener);
        }

        @Override
        public CompletableFuture<Void> stepDown() {
            return election.stepDown();
        }

        @Override
        public void close() {
            election.close();
            service.close();
        }
    }
}
