// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.space;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.consenso.tests.fixtures.Seeds;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Lets a state fill a real volume, in a process that has mounted it. {@code -Dconsenso.seed} repeats one seed. */
@Tag("process")
@EnabledOnOs(OS.LINUX)
class FilledVolumeTest {
    private static final String MOUNT = "mount -t tmpfs -o size=8g tmpfs \"$0\" && exec \"$@\"";

    @TempDir
    private Path directory;

    static LongStream seeds() {
        Long only = Long.getLong("consenso.seed");
        return only == null ? LongStream.rangeClosed(1, Seeds.share(12)) : LongStream.of(only);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void oneReleaseLetsTheApplicationDeleteAndTheSpaceReturns(long seed) throws Exception {
        runOnVolume(Long.toString(seed));
    }

    @Test
    void aCompactionOfLargeRowsThatDoesNotFitHaltsNothing() throws Exception {
        runOnVolume("large rows");
    }

    private void runOnVolume(String task) throws Exception {
        String volume = Files.createDirectory(directory.resolve("volume")).toString();
        assumeTrue(runOn(volume, "true") == 0, "a small volume needs user namespaces");
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        String classes = System.getProperty("java.class.path");

        int status = runOn(volume, java, "-Xmx256m", "-cp", classes, getClass().getName(), volume, task);

        assertThat(status).as(Files.readString(directory.resolve("output"))).isZero();
    }

    private int runOn(String volume, String... program) throws Exception {
        List<String> command = new ArrayList<>(List.of("unshare", "-rm", "sh", "-c", MOUNT, volume));
        command.addAll(List.of(program));
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("output").toFile())
                .start();
        try {
            return process.onExit().get(15, TimeUnit.MINUTES).exitValue();
        } finally {
            process.destroyForcibly().waitFor();
        }
    }

    /** Takes the volume and the task. */
    public static void main(String[] args) throws Exception {
        if (args[1].equals("large rows")) {
            compactLargeRows(Path.of(args[0]));
        } else {
            fillAndDelete(Path.of(args[0]), Plan.draw(new SplittableRandom(Long.parseLong(args[1]))));
        }
    }

    /**
     * @param nominalMebibytes the size of the volume while the state opens, which decides the sizes of its files
     * @param refusedFor how long commands are refused before the release
     * @param delay between the release and the first deletion
     * @param holdsView whether a query keeps the rows until some seconds after the deletions, or until one is refused
     */
    private record Plan(
            long nominalMebibytes,
            long mebibytes,
            Albums.Shape shape,
            boolean migrates,
            Duration refusedFor,
            boolean takesSnapshot,
            Duration delay,
            boolean holdsView) {
        static Plan draw(SplittableRandom random) {
            long mebibytes = random.nextInt(4) == 0 ? random.nextLong(900, 1_500) : random.nextLong(128, 500);
            long nominal = mebibytes >= 900 ? 8_192 : mebibytes >= 400 ? 1_024 : mebibytes;
            int rowBytes = List.of(512, 4 << 10, 16 << 10, 256 << 10).get(random.nextInt(4));
            return new Plan(
                    nominal,
                    mebibytes,
                    new Albums.Shape(rowBytes, 1 + random.nextInt(2), random.nextInt(4) > 0, random.nextBoolean()),
                    random.nextInt(3) == 0,
                    Duration.ofSeconds(random.nextInt(3) * 3L),
                    random.nextBoolean(),
                    Duration.ofSeconds(random.nextInt(3) * 4L),
                    random.nextBoolean());
        }
    }

    private static void fillAndDelete(Path volume, Plan plan) throws Exception {
        System.out.println(plan);
        try (var node = new SmallVolumeNode(volume, plan.shape())) {
            node.resize(plan.nominalMebibytes());
            node.start(1);
            node.resize(plan.mebibytes());
            long albums = 0;
            while (node.trySend(albums + 1, plan.refusedFor())) {
                albums++;
                if (plan.migrates() && albums == plan.mebibytes() * 2 / 5) {
                    node.start(2);
                }
            }
            if (plan.takesSnapshot()) {
                node.replica().checkpoint().get();
            }
            node.releaseReserve();
            node.runFor(plan.delay());
            long full = node.freeMebibytes();
            System.out.println(albums + " MiB of rows, " + full + " MiB free, "
                    + node.replica().migration());

            Runnable endQuery = plan.holdsView() ? node.beginQuery() : () -> {};
            assertThat(node.trySend(-1, Duration.ofSeconds(5)))
                    .as("the first deletion")
                    .isTrue();
            for (long album = 2; album <= albums; album++) {
                if (album % 4 != 0 && !node.trySend(-album, Duration.ZERO)) {
                    endQuery.run();
                    node.send(-album);
                }
            }
            node.runFor(Duration.ofSeconds(plan.holdsView() ? 5 : 0));
            endQuery.run();
            // Neither a query nor a command may be needed for this.
            long wanted = Math.max(full + albums / 4, plan.mebibytes() * 3 / 4 - albums / 2);
            int version = node.version();
            node.await(
                    "the end of the migration",
                    () -> node.replica().status().version().application() == version);
            node.await(wanted + " MiB to be free", () -> node.freeMebibytes() >= wanted);

            for (long album = 1; album <= albums; album += 7) {
                assertThat(node.rowsOf(album))
                        .isEqualTo(album % 4 == 0 ? plan.shape().rows() : 0);
            }
        }
    }

    /** Each snapshot adds a file to level 0, and the twelfth makes RocksDB compact them all. */
    private static void compactLargeRows(Path volume) throws Exception {
        try (var node = new SmallVolumeNode(volume, new Albums.Shape(256 << 10, 1, true, false))) {
            node.start(1);
            for (long album = 1; album <= 111; album++) {
                node.send(album);
                if (album % 10 == 0) {
                    node.replica().checkpoint().get();
                }
            }
            node.leaveFree(90);
            node.await(
                    "the advice of an idle node",
                    () -> node.replica().advice().orElse("").contains("nearly full"));
            node.runFor(Duration.ofSeconds(2));
            node.replica().checkpoint().get();
            node.runFor(Duration.ofSeconds(7));

            // The compaction is still due when the state opens again.
            node.start(1);
            node.runFor(Duration.ofSeconds(2));

            node.resize(8_192);
            node.send(112);
            node.replica().checkpoint().get();
            assertThat(node.rowsOf(1)).isEqualTo(4);
        }
    }
}
