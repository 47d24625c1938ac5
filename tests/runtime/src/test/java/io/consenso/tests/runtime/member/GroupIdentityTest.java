// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.ConsensusException;
import io.consenso.GroupIdentity;
import io.consenso.GroupPosition;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.runtime.Backup;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests that replicas, clients, positions and backups tell groups and histories of the same name apart. */
class GroupIdentityTest extends HistoryTest {
    private void assertOldClientFails() {
        List<CompletableFuture<?>> requests = List.of(
                submit(OLD, "of the old client"),
                remotely(OLD, client -> client.query(Bytes.EMPTY)),
                remotely(OLD, client -> client.query(Bytes.EMPTY, ReadMode.LOCAL)),
                remotely(OLD, client -> client.admin().members()));
        run(3_000);
        assertThat(requests).allMatch(CompletableFuture::isDone);
        assertThat(requests.stream().map(this::failureOf))
                .allSatisfy(failure -> assertThat(failure)
                        .hasMessageContaining("was restored, recovered or formed again")
                        .hasMessageContaining("Open a new client"));
        // The first command may have been sent to the old leader.
        assertThat(failureOf(submit(OLD, "again"))).isInstanceOf(ConsensusException.Halted.class);
    }

    @Test
    void allMembersClientsAndBackupsHaveTheIdAndKeepIt() throws IOException {
        GroupIdentity formed = identity(form());
        assertThat(formed.groupId()).isNotZero();
        assertThat(formed.historyId()).isZero();
        assertThat(clients.get(OLD).identity()).contains(formed);
        assertThat(Backup.identityOf(new ByteArrayInputStream(backup.toByteArray())))
                .contains(formed);

        // Each replica knows it alone, before it has applied anything.
        cluster.peers().forEach(cluster::crash);
        for (PeerId peer : cluster.peers()) {
            restart(peer);
            assertThat(identity(peer)).isEqualTo(formed);
            cluster.crash(peer);
        }
        cluster.peers().forEach(this::restart);
        cluster.await(submit(OLD, "after a restart"), SOON);
        assertThat(cluster.peers()).allMatch(peer -> identity(peer).equals(formed));
    }

    @Test
    void aClientFailsAfterARestoreAndANewOneWorks() {
        GroupIdentity before = identity(form());
        cluster.await(submit(OLD, "lost"), SOON);
        cluster.peers().forEach(cluster::crash);
        restoreOn(N1);

        assertOldClientFails();
        cluster.await(submit(NEW, "of the new client"), SOON);
        assertThat(texts(N1)).containsExactly("in the backup", "of the new client");
        assertThat(identity(N1).groupId()).isEqualTo(before.groupId());
        assertThat(identity(N1).differsFrom(before)).isTrue();
    }

    @Test
    void aClientFailsAfterARecovery() {
        form();
        cluster.peers().forEach(cluster::crash);
        recover(N2);
        assertOldClientFails();
        cluster.await(submit(NEW, "of the new client"), SOON);
    }

    @Test
    void aClientFailsIfItsGroupWasFormedAgain() {
        form();
        cluster.peers().forEach(cluster::crash);
        cluster.peers().forEach(cluster::loseDisk);
        cluster.awaitLeader(SOON);
        run(1_000);
        assertOldClientFails();
        assertThat(texts(N1)).isEmpty();
    }

    @Test
    void aClientStaysWithItsGroupWhileACopyRunsInPlaceOfARemovedMember() {
        PeerId leader = form();
        PeerId copy = others(leader).getFirst();
        cluster.await(cluster.changeMembership(leader, now -> now.without(copy)), SOON);
        restoreOn(copy);
        cluster.crash(leader);
        CompletableFuture<Bytes> during = submit(OLD, "while there is no leader");
        run(5_000);
        restart(leader);
        cluster.await(during, SOON);
        assertThat(cluster.await(remotely(OLD, client -> client.query(Bytes.EMPTY)), SOON)
                        .toLong())
                .isEqualTo(2);
        assertThat(texts(copy)).containsExactly("in the backup");
    }

    @Test
    void aPositionCountsOnlyInItsHistory() {
        PeerId leader = form();
        cluster.await(submit(OLD, "lost"), SOON);
        ReadMode old =
                ReadMode.atLeast(GroupPosition.parse(clients.get(OLD).position().toString()));
        assertThat(old).isEqualTo(ReadMode.atLeast(replica(leader).position()));
        for (PeerId peer : cluster.peers()) {
            assertThat(cluster.await(cluster.query(peer, Bytes.EMPTY, old), SOON)
                            .toLong())
                    .isEqualTo(2);
        }
        cluster.peers().forEach(cluster::crash);
        restoreOn(N1);
        proposeMany(N1, 10, "past the old index ");

        assertThat(List.of(
                        cluster.query(N1, Bytes.EMPTY, old), remotely(NEW, client -> client.query(Bytes.EMPTY, old))))
                .allSatisfy(query -> assertThat(failureOf(query))
                        .isInstanceOf(ConsensusException.Rejected.class)
                        .hasMessageContaining("restored or recovered"));
    }

    @Test
    void aReplicaThatLacksTheIdOfAPositionWaitsForIt() {
        prepare(3, 1);
        cluster.start();
        PeerId leader = cluster.awaitLeader(SOON);
        PeerId late = others(leader).getFirst();
        simulation.network().clog(leader, late, Duration.ofMillis(400));
        runUntil(() -> identity(leader).groupId() != 0);
        propose(leader, "own");
        GroupPosition own = replica(leader).position();
        assertThat(identity(late).groupId()).isZero();

        var foreign = new GroupPosition(new GroupIdentity(own.identity().groupId() + 2, 0), own.index());
        var rejected = cluster.query(late, Bytes.EMPTY, ReadMode.atLeast(foreign));
        assertThat(cluster.await(cluster.query(late, Bytes.EMPTY, ReadMode.atLeast(own)), SOON)
                        .toLong())
                .isEqualTo(1);
        assertThat(failureOf(rejected)).isInstanceOf(ConsensusException.Rejected.class);
    }

    @Test
    void theTextOfAPositionIsChecked() {
        GroupPosition largest = new GroupPosition(new GroupIdentity(-1, Long.MIN_VALUE), Long.MAX_VALUE);
        assertThat(GroupPosition.parse(" " + largest + "\n")).isEqualTo(largest);
        assertThat(largest.toString()).hasSize(53);
        for (String text : List.of("", "17", "1-2", "1-2--3", "1-2-3-", "x-0-1", "1-0-ff")) {
            assertThatThrownBy(() -> GroupPosition.parse(text)).hasMessageContaining("GROUP-HISTORY-INDEX");
        }
    }

    @Test
    void eachStateMachineLearnsOfANewHistoryOnceBeforeItsFirstCommand() {

        form();
        cluster.peers().forEach(cluster::crash);

        List<String> calls = new ArrayList<>();
        hooks(N1).history = () -> calls.add("history");
        hooks(N1).apply = command -> calls.add(command.payload().toUtf8());
        restoreOn(N1);
        propose(N1, "first");
        checkpoint(N1);
        cluster.crash(N1);
        restart(N1);
        propose(N1, "second");
        assertThat(calls).containsExactly("history", "first", "second");
    }

    /** The survivor applies its old entries after it is elected, and commands already wait. */
    @Test
    void noCommandOvertakesTheBeginningOfAHistory() {
        form();
        propose(N2, "not in a snapshot");
        cluster.peers().forEach(cluster::crash);
        List<String> calls = new ArrayList<>();
        hooks(N2).history = () -> calls.add("history");
        hooks(N2).apply = command -> {
            node(N2).takes(Duration.ofMillis(500));
            calls.add(command.payload().toUtf8());
        };
        recover(N2);
        CompletableFuture<Bytes> first = send(N2, "first");
        runUntil(() -> cluster.leader().equals(Optional.of(N2)));
        run(100);
        long before = log(N2).lastIndex();
        run(200);
        assertThat(log(N2).lastIndex()).isEqualTo(before);
        cluster.await(first, SOON);
        assertThat(calls).endsWith("not in a snapshot", "history", "first");
        List<Command> commands = cluster.machine(N2).journal().commands();
        assertThat(commands.getLast().index()).isEqualTo(before + 3);
    }

    @Test
    void aHistoryThatBeginsLateIsNamedAsAHold() {
        form();
        propose(N2, "not in a snapshot");
        cluster.peers().forEach(cluster::crash);
        hooks(N2).apply = _ -> node(N2).takes(Duration.ofSeconds(3));
        recover(N2);
        runUntil(() -> replica(N2).holds().contains("the beginning of a new history"));
    }

    @Test
    void aReplicaWithTheDataOfAnEarlierGroupOfTheSameNameIsNotAdded() {
        assertDataOfAnEarlierGroupIsNotAdded(form());
    }

    private void assertDataOfAnEarlierGroupIsNotAdded(PeerId leader) {
        PeerId stale = others(leader).getFirst();
        cluster.await(cluster.changeMembership(leader, now -> now.without(stale)), SOON);
        run(1_000);
        cluster.peers().forEach(cluster::crash);
        cluster.formWithout(stale);
        others(stale).forEach(cluster::loseDisk);
        // The name of the missing founder must be free before it can be added.
        runUntil(() -> cluster.leader().isPresent());
        PeerId second = cluster.leader().orElseThrow();
        cluster.await(cluster.changeMembership(second, now -> now.without(stale)), SOON);
        propose(second, "of the second group");
        run(1_000);

        restart(stale);
        assertThat(failureOf(cluster.changeMembership(second, now -> now.withVoter(stale, ""))))
                .isInstanceOf(ConsensusException.ChangeRefused.class);
        assertThat(texts(stale)).doesNotContain("of the second group");
        assertThat(cluster.halted()).isEmpty();
    }

    @Test
    void aMemberOfTheOldHistoryDoesNotHaltTheRestoredReplicaThatInvitesIt() {
        form();
        cluster.peers().forEach(cluster::crash);
        restoreOn(N1);
        restart(N2);
        propose(N1, "restored");
        assertThat(failureOf(cluster.changeMembership(N1, now -> now.withVoter(N2, ""))))
                .isInstanceOf(ConsensusException.ChangeRefused.class);
        assertThat(cluster.halted()).isEmpty();
    }

    @Test
    void anAdministratorReachesAWitness() {
        prepare(3, 1);
        cluster.witnesses(N3).start();
        cluster.awaitLeader(SOON);
        run(1_000);
        cluster.await(submit(OLD, "first"), SOON);
        assertThat(cluster.await(remotely(OLD, client -> client.admin().status(N3, SOON)), SOON)
                        .id())
                .isEqualTo(N3);
    }
}
