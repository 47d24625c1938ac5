// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.Version;
import io.consenso.engine.Engine;
import io.consenso.engine.EngineFactory;
import io.consenso.forwarding.ForwardingTransport;
import io.consenso.runtime.Backup;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.runtime.internal.wire.EntryCodec;
import io.consenso.runtime.internal.wire.Envelope;
import io.consenso.spi.Frame;
import io.consenso.spi.MalformedFrameException;
import io.consenso.spi.Storage;
import io.consenso.testkit.engine.ForwardingEngine;
import io.consenso.tests.runtime.fixture.ReplicaTest;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A group serves only from version 6 of the library on. The tests of compatibility open the data of earlier releases. */
class VersionFloorTest extends ReplicaTest {
    private static final int FLOOR = 6;
    private static final PeerId FIRST = PeerId.of("n1");
    private static final PeerId LAST = PeerId.of("n3");

    private boolean losesVersions;
    private boolean isLastOld;

    /** Returns a list that gets the version of the group whenever the replica applies a command. */
    private List<Version> versionsOfCommands(PeerId peer) {
        List<Version> versions = new ArrayList<>();
        hooks(peer).apply = _ -> versions.add(cluster.status(peer).version());
        return versions;
    }

    @Test
    void aMissingFounderHoldsOnlyTheVersionOfTheApplication() {
        options.version(2);
        prepare(3, 1);
        List<Version> versions = versionsOfCommands(FIRST);
        simulation.network().isolate(LAST);
        cluster.formWithout(LAST).start().awaitLeader(SOON);
        propose(FIRST, "first");
        assertThat(versions).containsExactly(new Version(FLOOR, 1));

        simulation.network().heal();
        runUntil(() -> cluster.status(FIRST).version().application() == 2);
    }

    @Test
    void aNewGroupThatAcceptsDifferencesTakesNoSnapshotForItsFirstVersion() {
        options.version(2).haltOnDivergence(false);
        PeerId leader = start(3);
        propose(leader, "first");
        assertThat(cluster.status(leader).version()).isEqualTo(new Version(FLOOR, 2));
        assertThat(cluster.status(leader).snapshotIndex()).isZero();
    }

    @Test
    void anImportedStateReachesTheFloorWithoutTheOperator() {
        options.version(2).autoRaiseVersion(false);
        prepare(1, 1);
        List<Version> versions = versionsOfCommands(FIRST);
        cluster.storage((_, storage) -> withImportedState(storage)).start();
        run(1);

        propose(FIRST, "first");
        run(10_000);

        assertThat(versions).containsExactly(new Version(FLOOR, 1));
        assertThat(cluster.status(FIRST).version()).isEqualTo(new Version(FLOOR, 1));
        assertThat(replica(FIRST).identity().orElseThrow().groupId()).isNotZero();
    }

    private static Storage withImportedState(Storage storage) {
        try {
            // The snapshot of a journal without commands.
            Backup.importState(new ByteArrayInputStream(new byte[Integer.BYTES]), storage, GROUP, FIRST);
            return storage;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void noMemberIsReadyAndCommandsWaitUntilALeaderHasLoggedTheFloor() {
        losesVersions = true;
        prepare(3, 1, losingVersions(engine()));
        cluster.start();
        runUntil(() -> cluster.leader().isPresent());
        PeerId leader = cluster.leader().orElseThrow();
        PeerId follower = others(leader).getFirst();
        List<Version> versions = versionsOfCommands(follower);

        CompletableFuture<Bytes> command = send(follower, "waits");
        run(2_000);
        assertThat(command).isNotDone();
        assertThat(cluster.peers())
                .allSatisfy(peer ->
                        assertThat(replica(peer).health().problem().orElse("")).contains("version 6 of the library"));

        losesVersions = false;
        cluster.crash(leader);
        cluster.await(command, SOON);
        assertThat(versions).containsExactly(new Version(FLOOR, 1));
    }

    private <M> EngineFactory<M> losingVersions(EngineFactory<M> factory) {
        return ForwardingEngine.around(factory, (_, engine) -> new ForwardingEngine<M>(engine) {
            @Override
            public void propose(List<Proposal> proposals) {
                if (!losesVersions || !hasVersion(proposals.getFirst())) {
                    super.propose(proposals);
                }
            }
        });
    }

    private static boolean hasVersion(Engine.Proposal proposal) {
        try {
            return EntryCodec.decode(proposal.payload()).version().isPresent();
        } catch (MalformedFrameException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void aPeerBelowTheFloorIsNamedAndCountsForNoQuorum() {
        prepare(3, 1);
        cluster.transport((node, transport) -> new ForwardingTransport(transport) {
            @Override
            public void send(String group, PeerId to, Frame frame) {
                boolean isOld = isLastOld && node.peer().equals(LAST) && group.equals(GROUP);
                super.send(group, to, isOld ? withLibraryVersion(FLOOR - 1, frame) : frame);
            }
        });
        cluster.start().awaitLeader(SOON);
        propose(FIRST, "first");
        cluster.await(cluster.transferLeadership(cluster.awaitLeader(SOON), FIRST), SOON);

        isLastOld = true;
        propose(FIRST, "with two");
        run(1_000);
        assertThat(replica(FIRST).advice().orElse("")).contains("ignores n3, which only supports version 5");

        cluster.crash(others(FIRST, LAST).getFirst());
        CompletableFuture<Bytes> command = send(FIRST, "with an old one");
        run(2_000);
        assertThat(command).isNotDone();

        isLastOld = false;
        cluster.crash(LAST);
        restart(LAST);
        cluster.await(command, SOON);
        assertThat(replica(FIRST).advice().orElse("")).doesNotContain("ignores");
    }

    private static Frame withLibraryVersion(int library, Frame frame) {
        List<Bytes> parts = new ArrayList<>(frame.parts());
        byte[] prefix = parts.getFirst().toArray();
        assertThat(prefix).hasSizeGreaterThanOrEqualTo(Envelope.LENGTH);
        // The version of the library is in the two bytes after the kind and the two storage ids.
        prefix[2 + 2 * Long.BYTES] = (byte) library;
        parts.set(0, Bytes.wrap(prefix));
        return new Frame(parts);
    }

    @Test
    void theOptionAcceptsNoVersionThatThisBuildCannotWrite() {
        int newest = ReplicaOptions.defaults().libraryVersion();
        for (int version : List.of(0, FLOOR - 1, newest + 1)) {
            assertThatIllegalArgumentException()
                    .isThrownBy(options.libraryVersion(version)::build)
                    .withMessageStartingWith("libraryVersion must be from 6 to %d, is %d", newest, version);
        }
    }
}
