// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.ConsensusException.Rejected;
import io.consenso.ReplicatedState;
import io.consenso.internal.disk.ErasableState;
import io.consenso.internal.disk.ExpiringKeys;
import io.consenso.internal.disk.RowOffers;
import io.consenso.storage.rocksdb.internal.state.batch.IdempotencyKeys;
import io.consenso.storage.rocksdb.internal.state.rows.KeyRange;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class IdempotencyKeysTest {
    private static final long DAY = Duration.ofDays(1).toMillis();
    private static final Consumer<Tables> MUST_NOT_RUN = IdempotencyKeysTest::failBecauseApplied;

    private Builds builds;
    private ScriptedMachine machine;
    private long now = 1_000;
    private int keysFrom = 1;

    /** Null for the default. */
    private Duration retention;

    /** The key of a command is the text before its colon. The application's own stream is empty. */
    private class Keyed extends ScriptedMachine {
        Keyed() {
            super(A);
        }

        @Override
        protected Optional<String> idempotencyKey(String text, int version) {
            return Optional.of(text)
                    .filter(_ -> version >= keysFrom && text.contains(":"))
                    .map(_ -> text.substring(0, text.indexOf(':')));
        }

        @Override
        protected Duration idempotencyKeyRetention(int version) {
            return retention == null ? super.idempotencyKeyRetention(version) : retention;
        }

        @Override
        protected void writeSnapshot(TableView view, OutputStream out) {}

        @Override
        protected void readSnapshot(InputStream in, TableLoader tables) {}
    }

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        builds = new Builds(directory);
        machine = builds.open(new Keyed());
    }

    @AfterEach
    void close() {
        builds.close();
    }

    private String send(String text, Consumer<Tables> code) {
        return send(machine, text, code);
    }

    /** Returns the reply, or the text that a caller gets for the exception. */
    private String send(ScriptedMachine target, String text, Consumer<Tables> code) {
        target.command = code;
        try {
            return target.apply(new Command(1, 0, now, 0, 7, Bytes.ofUtf8(text)))
                    .toUtf8();
        } catch (RuntimeException e) {
            return "rejected: " + Rejected.by(e).getMessage();
        }
    }

    private static void failBecauseApplied(Tables tables) {
        throw new AssertionError("the command was applied again, to " + ScriptedMachine.rows(tables));
    }

    private static Consumer<Tables> put(String key) {
        return tables -> tables.put(ScriptedMachine.A, key, "");
    }

    private static Consumer<Tables> fail(RuntimeException thrown) {
        return put("undone").andThen(_ -> {
            throw thrown;
        });
    }

    private long storedRows() {
        SnapshotView view = (SnapshotView) machine.view(1);
        try {
            return IdempotencyKeys.FAMILIES.stream()
                    .mapToLong(family -> view.rows(family, KeyRange.ALL).count())
                    .sum();
        } finally {
            view.release();
        }
    }

    private static ScriptedMachine stream(ScriptedMachine from, ScriptedMachine to) throws IOException {
        var out = new ByteArrayOutputStream();
        ReplicatedState.Snapshot snapshot = from.snapshot();
        snapshot.writeTo(out);
        snapshot.release();
        to.restore(new ByteArrayInputStream(out.toByteArray()));
        return to;
    }

    @Test
    void aKnownKeyGetsItsFirstOutcomeAlsoFromFilesAndFromAStream() throws IOException {
        Map<String, String> first = Map.of(
                "a:paid", send("a:paid", put("paid")),
                "b:declined", send("b:declined", fail(new Rejected("NO_FUNDS", "3 are missing"))),
                "c:bug", send("c:bug", fail(new IllegalStateException("a bug"))));
        assertThat(first.values())
                .containsExactlyInAnyOrder(
                        "a:paid",
                        "rejected: [code=NO_FUNDS] 3 are missing",
                        "rejected: java.lang.IllegalStateException: a bug");

        ScriptedMachine used = builds.open(new Keyed());
        send(used, "d:replaced", put("replaced"));
        for (var copy : new ScriptedMachine[] {machine, builds.restart(machine, new Keyed()), stream(machine, used)}) {
            first.forEach((text, outcome) ->
                    assertThat(send(copy, text, MUST_NOT_RUN)).isEqualTo(outcome));
            assertThat(copy.rows()).isEqualTo("paid=");
            assertThat(send(copy, "d:new", put("new"))).isEqualTo("d:new");
        }
    }

    @Test
    void anotherCommandWithAKnownKeyIsRejectedAndChangesNothing() {
        send("a:1", put("a"));
        assertThat(send("a:2", MUST_NOT_RUN)).contains("[code=IDEMPOTENCY_KEY_REUSED]");
        assertThat(send("a:1", MUST_NOT_RUN)).isEqualTo("a:1");
    }

    @Test
    void anEmptyOrOverlongKeyIsRejected() {
        assertThat(send(":1", MUST_NOT_RUN)).contains("[code=BAD_IDEMPOTENCY_KEY]");
        assertThat(send("k".repeat(1_025) + ":1", MUST_NOT_RUN)).contains("[code=BAD_IDEMPOTENCY_KEY]");
        assertThat(send("k".repeat(1_024) + ":1", put("a"))).endsWith(":1");
    }

    @Test
    void aRejectionThatSaysNotYetIsNotRemembered() {
        assertThat(send("a:1", fail(new Rejected("TOO_EARLY", "wait")))).contains("wait");
        assertThat(send("a:1", fail(new Rejected("NO_INDEX", "index")))).contains("index");
        assertThat(send("a:1", put("a"))).isEqualTo("a:1");
    }

    @Test
    void theCommandOfATimerIsAppliedEvenIfItsKeyIsKnown() {
        send("a:1", put("caller"));
        machine.run("a:1", put("timer"));
        assertThat(machine.rows()).isEqualTo("caller= timer=");
    }

    @Test
    void nothingIsStoredBeforeTheVersionThatNamesKeys() throws IOException {
        keysFrom = 2;
        ScriptedMachine plain = builds.open(new ScriptedMachine(ScriptedMachine.A));
        send(plain, "a:1", put("a"));
        send("a:1", put("a"));
        assertThat(machine.canonical()).isEqualTo(plain.canonical());

        machine.versionRaised(2);
        send("a:1", put("b"));
        send("a:1", MUST_NOT_RUN);
        assertThat(machine.rows()).isEqualTo("a= b=");
    }

    @Test
    void keysExpireAfterADayAndAnyCommandRemovesAFew() {
        for (int i = 0; i < 40; i++) {
            send(i + ":1", put("a"));
        }
        now += DAY - 1;
        assertThat(send("0:1", MUST_NOT_RUN)).isEqualTo("0:1");
        assertThat(storedRows()).isEqualTo(2 * 40);

        now++;
        send("without a key", fail(new Rejected("no")));
        assertThat(storedRows()).isEqualTo(2 * 24);
        // Its old rows are still there, and their removal must not take the new ones along.
        assertThat(send("39:2", put("b"))).isEqualTo("39:2");
        assertThat(send("39:2", MUST_NOT_RUN)).isEqualTo("39:2");
        assertThat(send("39:2", MUST_NOT_RUN)).isEqualTo("39:2");
        assertThat(storedRows()).isEqualTo(2);
    }

    @Test
    void anErasureLeavesNothingOfAnExpiredKey() throws Exception {
        String secret = "Zq8vK3xW7pLm2RtY";
        Path live = builds.newDirectory();
        ScriptedMachine erased = builds.open(live, new Keyed());
        send(erased, secret + ":1", put("a"));
        assertThat(contents(builds.capture(erased))).contains(secret);
        now += DAY;
        send(erased, "later:1", put("a"));

        for (var step : erased.feature(ErasableState.class).orElseThrow().erasure(() -> Long.MAX_VALUE)) {
            long deadline = System.nanoTime() + Duration.ofSeconds(20).toNanos();
            while (!step.attempt().run()) {
                assertThat(System.nanoTime() - deadline).as(step.activity()).isNegative();
            }
        }
        assertThat(contents(live).contains(secret)).isFalse();
    }

    /** Leaves out the files of options, which have no rows: an open database deletes the old ones in the background. */
    private static String contents(Path directory) throws IOException {
        var text = new StringBuilder();
        try (Stream<Path> entries = Files.list(directory)) {
            for (Path entry : entries.toList()) {
                if (Files.isDirectory(entry)) {
                    text.append(contents(entry));
                } else if (!entry.getFileName().toString().startsWith("OPTIONS-")) {
                    text.append(Files.readString(entry, StandardCharsets.ISO_8859_1));
                }
            }
        }
        return text.toString();
    }

    @Test
    void replicasCompareEverythingButTheTextOfARejection() throws IOException {
        ScriptedMachine other = builds.open(new Keyed());
        send("a:1", fail(new Rejected("one wording")));
        assertThat(machine.canonical()).isNotEqualTo(other.canonical());
        send(other, "a:1", fail(new Rejected("another wording")));
        assertThat(machine.canonical()).isEqualTo(other.canonical());
    }

    @Test
    void aReplicaThatRestartsKeepsTheRowsOfOneThatDoesNot() throws IOException {
        var random = new SplittableRandom(1);
        Map<String, Long> expiries = new HashMap<>();
        ScriptedMachine restarted = builds.open(new Keyed());
        for (int step = 0; step < 2_000; step++) {
            now += random.nextInt(100) == 0 ? random.nextLong(2 * DAY) : random.nextLong(1_000);
            String text = random.nextInt(200) + ":1";
            boolean isNew = expiries.getOrDefault(text, 0L) <= now;
            if (isNew) {
                expiries.put(text, now + DAY);
            }
            int[] calls = {0};
            Consumer<Tables> code = random.nextBoolean() ? put(text) : fail(new Rejected("at " + step));
            Consumer<Tables> counted = tables -> {
                calls[0]++;
                code.accept(tables);
            };
            assertThat(send(restarted, text, counted)).isEqualTo(send(text, counted));
            assertThat(calls[0]).as("step " + step).isEqualTo(isNew ? 2 : 0);
            if (step % 200 == 0) {
                ScriptedMachine before = restarted;
                restarted = builds.restart(before, new Keyed());
                before.close();
            }
        }
        assertThat(restarted.canonical()).isEqualTo(machine.canonical());
    }

    /** Opens a state as a replica does, and returns its keys. */
    private ExpiringKeys keysOf(Path live, ScriptedMachine closed) throws IOException {
        return RowOffers.during(live, () -> builds.open(live, closed))
                .orElseThrow()
                .idempotencyKeys();
    }

    /**
     * The retention changes at random, and the queue changes its order in the middle. Keys are used again while they wait in
     * either queue. One of the two states is replaced by its own stream from time to time.
     */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void keysInTheOrderOfExpiryFollowAModel(long seed) throws IOException {
        var random = new SplittableRandom(seed);
        List<ScriptedMachine> machines = List.of(new Keyed(), new Keyed());
        List<ExpiringKeys> keys =
                List.of(keysOf(builds.newDirectory(), machines.get(0)), keysOf(builds.newDirectory(), machines.get(1)));
        Map<String, Long> expiries = new HashMap<>();
        for (int step = 0; step < 3_000; step++) {
            boolean isOrdered = step >= 1_500;
            now += random.nextInt(300) == 0 ? random.nextLong(DAY) : random.nextLong(1_000);
            retention = Duration.ofMillis(random.nextLong(1, random.nextBoolean() ? 3 * DAY : 60_000));
            String text = random.nextInt(1_000) + ":1";
            boolean isNew = expiries.getOrDefault(text, 0L) <= now;
            boolean isRemembered = isNew && random.nextInt(10) > 0;
            if (isRemembered) {
                expiries.put(text, now + retention.toMillis());
            }
            boolean endsEntry = isOrdered && random.nextInt(step < 2_000 ? 100 : 5) == 0;
            for (int i = 0; i < 2; i++) {
                if (isOrdered) {
                    keys.get(i).orderByExpiry();
                }
                Consumer<Tables> code =
                        !isNew ? MUST_NOT_RUN : isRemembered ? put("a") : fail(new Rejected("TOO_EARLY", "wait"));
                assertThat(send(machines.get(i), text, code))
                        .as("step " + step)
                        .contains(isNew && !isRemembered ? "wait" : text);
                if (endsEntry) {
                    keys.get(i).removeExpired(now, true);
                }
            }
            if (endsEntry && random.nextInt(10) == 0) {
                stream(machines.get(1), machines.get(1));
                assertThat(machines.get(1).canonical())
                        .isEqualTo(machines.get(0).canonical());
            }
        }

        machine = machines.get(0);
        keys.getFirst().removeExpired(now, false);
        long[] left = expiries.values().stream()
                .mapToLong(time -> time)
                .filter(time -> time > now)
                .sorted()
                .toArray();
        assertThat(keys.getFirst().dueMillis()).isEqualTo(left[0]);
        assertThat(storedRows()).isBetween(2L * left.length, 3L * left.length);
        keys.getFirst().removeExpired(left[left.length - 1], false);
        assertThat(storedRows()).isZero();
        assertThat(keys.getFirst().isEmpty()).isTrue();
    }

    @Test
    void anEntryRemovesABoundedNumberOfKeysAndMoreThanItAdds() throws IOException {
        machine = new Keyed();
        ExpiringKeys keys = keysOf(builds.newDirectory(), machine);
        keys.orderByExpiry();
        IntStream.range(0, 2_000).forEach(key -> send(key + ":1", put("a")));
        keys.removeExpired(now, true);
        now += DAY;

        keys.removeExpired(now, false);
        assertThat(storedRows()).isEqualTo(2 * 1_000);

        IntStream.range(0, 100).forEach(key -> send("new" + key + ":1", put("a")));
        keys.removeExpired(now, true);
        assertThat(storedRows()).isEqualTo(2 * (1_100 - 64 - 200));
    }
}
