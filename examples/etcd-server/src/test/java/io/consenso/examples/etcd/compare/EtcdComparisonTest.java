// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.consenso.examples.etcd.fixture.Members;
import io.consenso.tests.fixtures.Seeds;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Sends the same random requests to one member of this server and of etcd 3.4. The answers must be equal, but for the
 * {@link Exceptions}. {@code -Dconsenso.seed} gives other requests.
 */
@Tag("process")
class EtcdComparisonTest {
    private static final long SEED = Long.getLong("consenso.seed", 1);
    private static final String PROGRESS = "--experimental-watch-progress-notify-interval=200ms";

    @Test
    void aShortRunGetsTheAnswersOfEtcd(@TempDir Path directory) throws Exception {
        compare(directory, "raft", Members.SHORT_LIVED, SEED, (_, traffic) -> traffic.run(0, 200));
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(strings = {"raft", "paxos"})
    void hundredThousandRequestsGetTheAnswersOfEtcd(String engine, @TempDir Path directory) throws Exception {
        long seed = engine.equals("raft") ? SEED : SEED + 1;
        compare(directory, engine, List.of("-Xmx256m", "-XX:+UseSerialGC"), seed, (both, traffic) -> {
            traffic.run(Integer.getInteger("consenso.requests", Seeds.share(100_000)), 1_000);
            both.compareExpiry(78);
            both.endWatchers();
        });
    }

    private static void compare(
            Path directory, String engine, List<String> javaOptions, long seed, BiConsumer<Comparison, Traffic> run)
            throws IOException, InterruptedException {
        boolean hasEtcd = Arrays.stream(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
                .anyMatch(place -> Files.isExecutable(Path.of(place, "etcd")));
        assumeTrue(hasEtcd || System.getenv("CI") != null, "needs etcd");
        assertThat(hasEtcd).as("etcd on the path").isTrue();
        RandomGenerator random = new SplittableRandom(seed);
        try (Members etcd = new Members(Members.ETCD, 1, directory.resolve("etcd"), PROGRESS, "--unsafe-no-fsync");
                Members ours = new Members(
                        Members.ours(javaOptions), 1, directory.resolve("ours"), PROGRESS, "--engine=" + engine)) {
            // etcd waits for its election meanwhile.
            etcd.launch();
            ours.start();
            etcd.awaitAnswer(0);
            Comparison both = new Comparison(ours.builder(0), etcd.builder(0), random);
            try (both) {
                run.accept(both, new Traffic(both, random));
            } catch (AssertionError e) {
                System.out.println(e.getMessage());
                throw new AssertionError(e.getMessage() + "\n  replay with -Dconsenso.seed=" + SEED, e);
            } finally {
                System.out.printf("%s, seed %d: %sexceptions:%n%s", engine, seed, both.coverage, both.exceptions);
            }
            assertThat(both.coverage.missing()).as("what has never occurred").isEmpty();
        }
    }
}
