// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.DecidingStateMachine;
import io.consenso.MigratingState;
import io.consenso.MigrationStatus;
import io.consenso.PeerId;
import io.consenso.PrimaryStateMachine;
import io.consenso.ReplicatedState;
import io.consenso.ReplicatedState.Snapshot;
import io.consenso.StateMachine;
import io.consenso.engine.EngineFactory;
import io.consenso.forwarding.ForwardingState;
import io.consenso.testkit.engine.ForwardingEngine;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class HeapMigrationTest extends MigrationContract {
    private Function<HeapJobs, ReplicatedState> style = jobs -> new ForwardingState(jobs) {};

    @Override
    ReplicatedState machine(Build build) {
        return style.apply(new HeapJobs(build));
    }

    @Test
    @Tag("slow")
    @SuppressWarnings("JUnitMethodInvoked") // the same test with another setting
    void aMigrationRunsInSemiActiveReplication() {
        style = Deciding::new;
        theMigrationSurvivesCrashesFailOversAndSnapshots();
        theMigrationEndsUnderOverload();
    }

    @Test
    @Tag("slow")
    @SuppressWarnings("JUnitMethodInvoked") // the same test with another setting
    void aMigrationRunsInPassiveReplication() {
        style = Primary::new;
        theMigrationSurvivesCrashesFailOversAndSnapshots();
        theMigrationEndsUnderOverload();
    }

    @Test
    void aFollowerThatObjectsStopsTheMigrationOnAllMembers() {
        style = Objecting::new;
        startOld(3, 1);
        PeerId leader = upgrade(2);
        PeerId follower = others(leader).getFirst();
        ((Objecting) cluster.machine(follower)).objects = true;

        loadUntil(
                leader,
                1,
                () -> cluster.peers().stream().allMatch(peer -> problem(peer).isPresent()));
        assertThat(problem(leader).orElseThrow()).contains("the build of " + follower, "unreadable");
        assertJobs(1);

        restartAs(follower, 2);
        loadUntil(leader, 1, () -> version(leader) == 2);
        assertJobs(2);
    }

    private static final class Objecting extends Styled implements StateMachine, MigratingState {
        boolean objects;

        Objecting(HeapJobs jobs) {
            super(jobs);
        }

        @Override
        public <T> Optional<T> feature(Class<T> type) {
            return StateMachine.super.feature(type);
        }

        @Override
        public Bytes apply(Command command) {
            return jobs.apply(command);
        }

        @Override
        public Set<Integer> migrationVersions() {
            return jobs.migrationVersions();
        }

        @Override
        public void migrationBegan(int version) {
            jobs.migrationBegan(version);
        }

        @Override
        public Part planPart(int version, int rowsMax) {
            return jobs.planPart(version, rowsMax);
        }

        @Override
        public void applyPart(int version, Bytes changes) {
            jobs.applyPart(version, changes);
        }

        @Override
        public void checkLastPart(int version, Bytes changes) {
            if (objects) {
                throw new IllegalArgumentException("unreadable");
            }
        }
    }

    /** Here, that entry is a copy of the part. */
    @Test
    void aPartThatAnotherEntryHasOvertakenIsSkipped() {
        startOld(3, 1);
        cluster.engine(_ -> repeating(engine()));
        PeerId leader = upgrade(2);

        runUntil(() -> rowsDone(leader) > JOBS / 2);
        MigrationStatus status = replica(leader).migration().orElseThrow();
        assertThat(status.rowsDone() + status.rowsLeft()).isEqualTo(JOBS);
        runUntil(() -> version(leader) == 2);
        assertJobs(2);
    }

    private static <M> EngineFactory<M> repeating(EngineFactory<M> factory) {
        return ForwardingEngine.around(factory, (_, engine) -> new ForwardingEngine<M>(engine) {
            @Override
            public void propose(List<Proposal> proposals) {
                super.propose(proposals);
                super.propose(proposals.stream()
                        .map(proposal -> new Proposal(-proposal.id(), proposal.payload()))
                        .toList());
            }
        });
    }

    @Test
    void partsShrinkUntilTheyFitIntoAnEntry() {
        options.commandBytesMax(100).batchBytesMax(100);
        startOld(1, 1);
        PeerId only = upgrade(2);
        assertThat(rowsDone(only)).isLessThan(10);

        runUntil(() -> version(only) == 2);
        assertJobs(2);
    }

    @Test
    void aRowThatFitsIntoNoEntryStopsTheMigration() {
        startOld(1, 1);
        PeerId only = cluster.peer(1);
        cluster.await(send(only, "1=" + "x".repeat(200)), SOON);
        options.commandBytesMax(100).batchBytesMax(100);
        upgrade(2);

        runUntil(() -> problem(only).isPresent());
        assertThat(problem(only).orElseThrow()).contains("raise commandBytesMax");
    }

    abstract static class Styled {
        final HeapJobs jobs;

        Styled(HeapJobs jobs) {
            this.jobs = jobs;
        }

        public <T> Optional<T> feature(Class<T> type) {
            return jobs.feature(type);
        }

        public void versionRaised(int version) {
            jobs.versionRaised(version);
        }

        public Bytes query(Bytes query) {
            return jobs.query(query);
        }

        public Snapshot snapshot() {
            return jobs.snapshot();
        }

        public void restore(InputStream in) throws IOException {
            jobs.restore(in);
        }
    }

    private static final class Deciding extends Styled implements DecidingStateMachine {
        Deciding(HeapJobs jobs) {
            super(jobs);
        }

        @Override
        public Bytes decide(Bytes command) {
            return Bytes.EMPTY;
        }

        @Override
        public Bytes apply(Command command, Bytes decision) {
            return jobs.apply(command);
        }
    }

    private static final class Primary extends Styled implements PrimaryStateMachine {
        Primary(HeapJobs jobs) {
            super(jobs);
        }

        @Override
        public Executed execute(Command request) {
            return new Executed(request.payload(), Bytes.EMPTY);
        }

        @Override
        public List<Executed> execute(List<Command> requests) {
            return requests.stream().map(this::execute).toList();
        }

        @Override
        public void applyUpdate(Bytes update) {
            jobs.apply(new Command(1, 0, 0, 0, update));
        }
    }
}
