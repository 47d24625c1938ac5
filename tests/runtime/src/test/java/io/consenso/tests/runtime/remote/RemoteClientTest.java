// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.EventPosition;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.Role;
import io.consenso.client.Admin;
import io.consenso.client.MemberStatus;
import io.consenso.forwarding.ForwardingTransport;
import io.consenso.runtime.Backup;
import io.consenso.runtime.internal.feed.Consumers;
import io.consenso.spi.Storage;
import io.consenso.testkit.simulation.FrameFilter.Verdict;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests clients and administrators that are not members. */
class RemoteClientTest extends RemoteTest {
    @Test
    void commandsWhoseRepliesAreLostWithTheLeaderAreAppliedOnceAndInOrder() {
        PeerId leader = start(3);
        execute("first");
        simulation.network().cutOneWay(leader, REMOTE);
        List<CompletableFuture<Bytes>> answers =
                IntStream.range(0, 50).mapToObj(i -> submit("c" + i)).toList();
        runUntil(() -> texts(leader).size() == 51);
        cluster.crash(leader);

        for (int i = 0; i < answers.size(); i++) {
            assertThat(cluster.await(answers.get(i), SOON).toLong()).isEqualTo(i + 2);
        }
        assertThat(cluster.await(remotely(open -> open.query(Bytes.EMPTY)), SOON)
                        .toLong())
                .isEqualTo(51);
    }

    @Test
    void aCommandWhoseSessionHasExpiredIsNotAppliedAgain() {
        limits = limits.withSessionTtl(Duration.ofSeconds(1));
        PeerId leader = start(3);
        execute("first");
        var answer = submit("once");
        runUntil(() -> log(leader).lastIndex() > cluster.status(leader).commitIndex());
        simulation.network().filter((_, _, group, _) -> group.equals(GROUP) ? Verdict.DELIVER : Verdict.DROP);
        run(3_000);
        simulation.network().unfilter();

        assertThat(failureOf(answer)).isInstanceOf(ConsensusException.OutcomeUnknown.class);
        run(3_000);
        assertThat(execute("after an idle time")).isEqualTo(3);
    }

    @Test
    void errorsSayWhetherTheCommandMayBeApplied() {
        options.commandBytesMax(10);
        limits = limits.withPendingMax(1, 1_000);
        PeerId leader = start(3);
        assertThat(failureOf(submit("more than ten bytes"))).isInstanceOf(ConsensusException.TooLarge.class);

        others(leader).forEach(peer -> node(peer).disk().lowOnSpace(true));
        execute("reserve");
        run(500);
        assertThat(failureOf(submit("full"))).isInstanceOf(ConsensusException.NoSpace.class);

        others(leader).forEach(cluster::crash);
        run(5_000);
        var waiting = submit("no leader");
        assertThat(failureOf(submit("too many"))).isInstanceOf(ConsensusException.Overloaded.class);
        assertThat(failureOf(waiting)).isInstanceOf(ConsensusException.NotLeader.class);
        assertThat(cluster.await(remotely(open -> open.query(Bytes.EMPTY, ReadMode.LOCAL)), SOON)
                        .toLong())
                .isEqualTo(1);
    }

    @Test
    void closingFailsWhatIsUnanswered() {
        start(3);
        execute("first");
        deafen(REMOTE);
        var sent = submit("sent");
        run(10);
        var late = remotely(open -> {
            open.close();
            return open.propose(Bytes.EMPTY);
        });

        assertThat(failureOf(sent)).isInstanceOf(ConsensusException.OutcomeUnknown.class);
        assertThat(failureOf(late)).isInstanceOf(ConsensusException.Halted.class);
    }

    @Test
    void aGroupServesClientsOnlyIfItIsToldTo() {
        options.servesClients(false);
        start(3);
        assertThat(failureOf(submit("a"))).hasMessageContaining("servesClients");
    }

    @Test
    void anOrdinaryClientCannotAdminister() {
        prepare(3, 1);
        cluster.transport((_, inner) -> new ForwardingTransport(inner) {
                    @Override
                    public boolean mayAdminister(PeerId peer) {
                        return false;
                    }
                })
                .start();

        assertThat(administer(Admin::members).voters()).hasSize(3);
        assertThatThrownBy(() -> administer(admin -> admin.backup(OutputStream.nullOutputStream())))
                .hasMessageContaining("administrator");
        EventPosition event = new EventPosition(Optional.empty(), 1, 1);
        assertThatThrownBy(() -> administer(admin -> admin.skipEvent("hook", event)))
                .hasMessageContaining("administrator");
        assertThatThrownBy(() -> administer(admin -> admin.inspect(Consumers.FAILURE, Bytes.ofUtf8("hook"))))
                .hasMessageContaining("administrator");
    }

    @Test
    void anAdministratorChangesTheGroupOverAHostileNetwork() {
        PeerId leader = start(3);
        PeerId next = others(leader).getFirst();
        execute("a");
        cluster.peers().forEach(peer -> simulation.network().fault(peer, REMOTE, link -> link.withLoss(0.3)));
        cluster.peers().forEach(peer -> simulation.network().fault(REMOTE, peer, link -> link.withDuplication(0.5)));

        administer(admin -> admin.transferLeadership(next));
        cluster.loseDisk(leader);
        assertThat(administer(admin -> admin.replaceStorage(leader)).voters()).hasSize(3);
        Membership all = administer(Admin::members);
        assertThat(administer(admin -> admin.changeMembership(all.without(leader)))
                        .voters())
                .hasSize(2);
        long index = administer(admin -> admin.checkpoint(next));

        MemberStatus status = administer(admin -> admin.status(next, SOON));
        assertThat(status.role()).isEqualTo(Role.LEADER);
        assertThat(status.snapshotIndex()).isEqualTo(index).isPositive();
    }

    @Test
    void aBackupKeepsItsSnapshotWhileNewerOnesAreDue() {
        options.snapshotEvery(2, 1 << 20, Duration.ofHours(1));
        PeerId leader = start(3);
        execute("first");
        // The members go on at full speed while each step of the client takes long.
        node(REMOTE).slowDown(1_000);

        var backup = remotely(open -> open.admin().backup(new ByteArrayOutputStream()));
        for (int i = 0; i < 10_000 && !backup.isDone(); i++) {
            propose(leader, "more");
        }

        long index = cluster.await(backup, SOON).index();
        run(11_000);
        proposeMany(leader, 10, "later");
        runUntil(() -> cluster.status(leader).snapshotIndex() > index);
    }

    @Test
    void anAdministratorReachesAGroupThatServesNoClients() {
        options.servesClients(false);
        AtomicBoolean isAdministrator = new AtomicBoolean();
        prepare(3, 3);
        cluster.transport((_, transport) -> new ForwardingTransport(transport) {
            @Override
            public boolean authenticates() {
                return true;
            }

            @Override
            public boolean isAdministrator(PeerId client) {
                return isAdministrator.get();
            }
        });
        PeerId leader = cluster.start().awaitLeader(SOON);
        propose(leader, "a");

        assertThat(failureOf(submit("b"))).hasMessageContaining("servesClients");
        assertThat(failureOf(remotely(open -> open.admin().backup(new ByteArrayOutputStream()))))
                .hasMessageContaining("servesClients");
        assertThat(texts(leader)).containsExactly("a");

        isAdministrator.set(true);
        assertThat(administer(admin -> admin.backup(new ByteArrayOutputStream()))
                        .index())
                .isPositive();
    }

    @Test
    void aBackupBecomesANewGroup() throws IOException {
        options.snapshotChunkBytes(64);
        proposeMany(start(3), 20, "a");
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        administer(admin -> admin.backup(file));

        prepare(2, 2);
        PeerId first = cluster.peer(1);
        PeerId second = cluster.peer(2);
        cluster.storage((node, storage) ->
                node.peer().equals(first) && node.incarnations() == 1 ? restore(file.toByteArray(), storage) : storage);
        cluster.joining(List.of(second)).start();
        run(100);
        assertThat(cluster.halted().get(first)).hasMessageContaining("as the only voter");
        cluster.voters(_ -> List.of(first)).crash(first);
        restart(first);
        assertThat(propose(first, "b")).isEqualTo(21);

        cluster.await(cluster.changeMembership(first, members -> members.withVoter(second, "")), SOON);
        assertThat(propose(second, "c")).isEqualTo(22);
    }

    private Storage restore(byte[] backup, Storage storage) {
        try {
            for (int i = 0; i < backup.length; i += 7) {
                byte[] damaged = backup.clone();
                damaged[i]++;
                assertThatThrownBy(() ->
                                Backup.restore(new ByteArrayInputStream(damaged), storage, GROUP, cluster.peer(1)))
                        .isInstanceOf(IOException.class);
            }
            assertThat(Backup.groupOf(new ByteArrayInputStream(backup))).hasValue(GROUP);
            Backup.restore(new ByteArrayInputStream(backup), storage, "other", cluster.peer(1));
            assertThat(storage.snapshots("other").latest()).isPresent();
            Backup.restore(new ByteArrayInputStream(backup), storage, GROUP, cluster.peer(1));
            return storage;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void aCommandThatIsWrittenToTheReserveGetsItsReply() {
        PeerId only = start(1);
        execute("first");
        node(only).disk().lowOnSpace(true);

        assertThat(execute("in the reserve")).isEqualTo(2);
        assertThat(failureOf(submit("refused"))).isInstanceOf(ConsensusException.NoSpace.class);
    }

    @Test
    void aLocalQueryAvoidsAHaltedMember() {
        start(3);
        node(cluster.peer(1)).disk().full(true);
        propose(cluster.peer(2), "a");
        cluster.crash(cluster.peer(3));
        run(5_000);

        assertThat(cluster.await(remotely(open -> open.query(Bytes.EMPTY, ReadMode.LOCAL)), SOON)
                        .toLong())
                .isEqualTo(1);
    }

    @Test
    void theQueriesOfClientsHoldALimitedNumberOfBytes() {
        options.pendingMax(1_000, 100_000);
        PeerId only = start(1);
        for (int i = 0; i < 100; i++) {
            var _ = remotely(open -> open.query(Bytes.wrap(new byte[10_000]), ReadMode.atLeast(1_000)));
        }
        run(1_000);

        assertThat(cluster.status(only).pending()).isBetween(1, 11);
    }

    @Test
    void shortQueriesOfClientsAreLimitedOnlyByTheirNumber() {
        options.pendingMax(64, 512);
        PeerId only = start(1);
        for (int i = 0; i < 100; i++) {
            var _ = remotely(open -> open.query(Bytes.ofLong(1), ReadMode.atLeast(1_000)));
        }
        run(1_000);

        assertThat(cluster.status(only).pending()).isEqualTo(64);
    }

    @Test
    void waitingQueriesDoNotDelayAnAdministrator() {
        options.pendingMax(64, 100_000);
        PeerId only = start(1);
        for (int i = 0; i < 100; i++) {
            var _ = remotely(open -> open.query(Bytes.ofLong(1), ReadMode.atLeast(1_000)));
        }
        run(1_000);

        CompletableFuture<Membership> members = remotely(open -> open.admin().members());
        run(100);

        assertThat(cluster.status(only).pending()).isEqualTo(64);
        assertThat(members).isCompletedWithValue(cluster.status(only).membership());
    }

    @Test
    void aReplyThatIsLongerThanAFrameDoesNotDelayTheNextOnes() {
        PeerId only = start(1);
        simulation.network().frameBytesMax(10_000);
        hooks(only).reply = reply -> reply.toLong() == 1 ? Bytes.wrap(new byte[20_000]) : reply;
        var first = submit("a");
        var second = submit("b");
        run(1_000);

        assertThat(second).isCompleted();
        assertThat(failureOf(first)).hasMessageContaining("longer than a frame");
    }
}
