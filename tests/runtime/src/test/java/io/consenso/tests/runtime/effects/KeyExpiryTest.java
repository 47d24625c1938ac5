// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.effects;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.CommandContext;
import io.consenso.PeerId;
import io.consenso.StateView;
import io.consenso.storage.rocksdb.state.RocksStateMachine;
import io.consenso.storage.rocksdb.state.Tables;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that idempotency keys go when they have expired, without further commands. */
@Tag("process")
class KeyExpiryTest extends ExpiryGroupTest {
    private static final long MINUTE = 60_000;

    /** A command in angle brackets is its own key. Version 1 keeps keys for a day, and version 2 for ten minutes. */
    private static final class Keyed extends RocksStateMachine<String, Bytes, String, String> {
        Keyed() {
            super(Reminders.SCHEMA);
        }

        @Override
        protected Optional<String> idempotencyKey(String command, int version) {
            return Optional.of(command).filter(_ -> command.startsWith("<"));
        }

        @Override
        protected Duration idempotencyKeyRetention(int version) {
            return version < 2 ? Duration.ofDays(1) : Duration.ofMinutes(10);
        }

        @Override
        protected String apply(String command, Tables tables, CommandContext<String, String> context) {
            if (command.equals("alarm")) {
                context.schedule("alarm", context.timeMillis() + MINUTE, "nothing");
            }
            return "at " + context.command().index();
        }
    }

    KeyExpiryTest() {
        machines = _ -> new Keyed();
        options.version(2);
    }

    private void sendKeys(PeerId leader, String prefix, int count) {
        IntStream.range(0, count)
                .mapToObj(number -> send(leader, "<" + prefix + number + ">"))
                .toList()
                .forEach(reply -> cluster.await(reply, SOON));
    }

    /** Returns the keys of which any row of this member has the name. */
    private List<String> keys(PeerId peer) {
        var rows = new ByteArrayOutputStream();
        StateView view = ((Keyed) cluster.machine(peer)).view(0);
        try {
            view.writeTo(rows);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            view.release();
        }
        return Pattern.compile("<key-\\w+>")
                .matcher(rows.toString(ISO_8859_1))
                .results()
                .map(MatchResult::group)
                .distinct()
                .toList();
    }

    private void assertKeys(String... expected) {
        assertThat(cluster.peers()).allSatisfy(peer -> assertThat(keys(peer)).containsExactlyInAnyOrder(expected));
    }

    private PeerId upgrade() {
        restartAll();
        return cluster.awaitLeader(SOON);
    }

    @Test
    void anIdleGroupRemovesABacklogAlthoughItsLeaderDiesAndThenIsSilent() {
        PeerId leader = start(3);
        sendKeys(leader, "key-", 3_500);
        run(5 * MINUTE);
        execute(leader, "<key-late>");
        run(1_000);
        cluster.peers().forEach(this::checkpoint);
        long before = lastIndex();
        run(4 * MINUTE);
        assertThat(keys(leader)).hasSize(3_501);
        assertThat(lastIndex()).isEqualTo(before);

        node(leader).kill();
        run(2 * MINUTE);
        cluster.restart(leader);
        cluster.awaitConverged(SOON);
        assertKeys("<key-late>");

        restartAll();
        run(5 * MINUTE);
        assertKeys();
        assertSilent();
    }

    @Test
    void keysThatExpireOneAfterTheOtherCauseAboutOneEntryASecond() {
        PeerId only = start(1);
        for (int number = 0; number < 500; number++) {
            execute(only, "<key-" + number + ">");
            run(20);
        }
        run(1_000);
        long before = lastIndex();

        run(11 * MINUTE);

        assertKeys();
        assertThat(lastIndex() - before).isBetween(5L, 15L);
    }

    @Test
    void aKeyWithALongerRetentionHoldsBackNoLaterOne() {
        options.version(1);
        String first = execute(start(3), "<key-old>");
        options.version(2);
        PeerId leader = upgrade();
        sendKeys(leader, "key-", 5);

        run(11 * MINUTE);

        assertKeys("<key-old>");
        assertThat(execute(leader, "<key-old>")).isEqualTo(first);
    }

    @Test
    void keysExpireOnFullDisksWhereNoTimerFires() {
        PeerId leader = start(3);
        for (int round = 0; round < 50; round++) {
            sendKeys(leader, "key-" + round + "x", 20);
            run(3_000);
        }
        execute(leader, "alarm");
        fillDisksAndUseUpTheirWrites();

        run(11 * MINUTE);

        assertKeys();
        assertThat(timers(leader, "")).hasSize(1);
        cluster.peers().forEach(peer -> node(peer).disk().lowOnSpace(false));
        run(5_000);
        assertThat(timers(leader, "")).isEmpty();
        assertSilent();
    }

    @Test
    void keysExpireOnAMemberThatIsFullAlone() {
        PeerId leader = start(3);
        for (int number = 0; number < 100; number++) {
            execute(leader, "<key-" + number + ">");
            run(3_000);
        }
        node(others(leader).getFirst()).disk().lowOnSpace(true);

        run(11 * MINUTE);

        assertKeys();
    }

    @Test
    void expiryLeavesTheWritesOfAFullDiskToOtherWork() {
        PeerId leader = start(3);
        for (int number = 0; number < 50; number++) {
            execute(leader, "<key-" + number + ">");
            run(3_000);
        }
        fillDisks();

        run(11 * MINUTE);

        assertKeys();
        assertThat(grantsAWrite()).isTrue();
    }

    @Test
    void anErasureRemovesAKeyThatHasJustExpired() {
        PeerId leader = start(3);
        execute(leader, "<key-expired>");
        run(MINUTE);
        execute(leader, "<key-kept>");
        run(9 * MINUTE + 100);
        assertKeys("<key-expired>", "<key-kept>");

        long index = cluster.await(beginErasure(others(leader).getFirst()), SOON);

        for (PeerId peer : cluster.peers()) {
            node(peer).kill();
        }
        // Each member starts from the snapshot of the erasure, and no leader is there to remove the key afterwards.
        cluster.restart(leader);
        run(1_000);
        assertThat(keys(leader)).containsExactly("<key-kept>");
        assertThat(cluster.status(leader).snapshotIndex()).isGreaterThanOrEqualTo(index);
    }
}
