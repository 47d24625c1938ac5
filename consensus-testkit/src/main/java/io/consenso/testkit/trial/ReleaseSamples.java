// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial;

import io.consenso.Bytes;
import io.consenso.Schema;
import io.consenso.engine.EngineFactory;
import io.consenso.testkit.trial.internal.driver.SampleCheck;
import io.consenso.testkit.trial.internal.driver.SoleReplica;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * A directory with a sample of each release of an application: its log with all outcomes, a snapshot, its rows and the
 * answers to some queries. Commit the directory. A test then proves that each later build still reads what the releases
 * have stored, without their code. Immutable.
 *
 * <pre>{@code
 * static final ReleaseSamples SAMPLES = ReleaseSamples.in(Path.of("src/test/samples"), Raft.engine());
 * static final ApplicationBuild<Seats> BUILD = ApplicationBuild.of(2, Seats::new);
 *
 * @Test
 * @EnabledIfSystemProperty(named = "release", matches = ".+")
 * void recordsARelease() {
 *     SAMPLES.record(System.getProperty("release"), Seats.SCHEMA, BUILD, seats -> {
 *         seats.propose(new Hold("A1"));
 *         seats.query(new Free());
 *     });
 * }
 *
 * @Test
 * void readsAllReleases() {
 *     SAMPLES.verify(BUILD);
 * }
 * }</pre>
 *
 * <p>Each sample is one text file, {@code RELEASE.sample}, with any kind of line ending. Other files and hidden ones
 * are ignored. Delete a sample when no log, snapshot or backup of its release is left.
 */
public final class ReleaseSamples {
    private static final String SUFFIX = ".sample";

    private final Path directory;
    private final EngineFactory<?> engine;
    private final ToLongFunction<SoleReplica> decodeRows;
    private final Predicate<Bytes> mayChange;

    private ReleaseSamples(
            Path directory,
            EngineFactory<?> engine,
            ToLongFunction<SoleReplica> decodeRows,
            Predicate<Bytes> mayChange) {
        this.directory = directory;
        this.engine = engine;
        this.decodeRows = decodeRows;
        this.mayChange = mayChange;
    }

    /** Returns the samples of one group in this directory. All have the same protocol. */
    public static ReleaseSamples in(Path directory, EngineFactory<?> engine) {
        return new ReleaseSamples(directory.toAbsolutePath(), engine, _ -> 0, _ -> false);
    }

    /**
     * Returns a copy that decodes the rows with this function. A {@code RocksStateMachine} needs one, and it must
     * return every row of every table, at the version of each sample and at that of the build:
     *
     * <pre>{@code
     * withRows(TableView.class, view -> Stream.of(JOBS, BY_KEY).flatMap(table -> view.scan(table.all())))
     * }</pre>
     */
    public <V> ReleaseSamples withRows(Class<V> view, Function<? super V, ? extends Stream<?>> rows) {
        // Stream.count() may skip the decoding.
        return new ReleaseSamples(
                directory,
                engine,
                replica -> replica.<V, Integer>read(
                        view, opened -> rows.apply(opened).toList().size()),
                mayChange);
    }

    /** Returns a copy that accepts other replies to these queries, but no rejections. Use it for an intended change. */
    public <Q> ReleaseSamples withChangedQueries(Schema<?, Q, ?, ?> schema, Predicate<? super Q> isChanged) {
        return new ReleaseSamples(
                directory,
                engine,
                decodeRows,
                mayChange.or(query -> isChanged.test(schema.queries().decode(query))));
    }

    /**
     * Records a sample. The script should send each kind of command and query, and leave each kind of row and timer
     * behind. This method then takes a snapshot and asks the same queries again. For the log after the snapshot, it
     * repeats the accepted commands and lets the timers fire. It writes the file only if the build itself passes {@link
     * #verify}.
     *
     * @param release the name of the sample: letters, digits, dots, hyphens, plus signs and underscores
     * @throws IllegalStateException if this release has a sample; none is ever replaced
     * @throws IllegalArgumentException if the name is invalid, or if the state machine accepts no command of the script
     * @throws UncheckedIOException if the file cannot be written
     */
    public <C, Q, R, E> void record(
            String release,
            Schema<C, Q, R, E> schema,
            ApplicationBuild<?> build,
            Consumer<StateMachineDriver<C, Q, R, E>> script) {
        if (!release.matches("[A-Za-z0-9][A-Za-z0-9._+-]*")) {
            throw new IllegalArgumentException(
                    "the name of a release begins with a letter or a digit, and has only those,"
                            + " dots, hyphens, plus signs and underscores: '" + release + "'");
        }
        Path file = directory.resolve(release + SUFFIX);
        try {
            // Some file systems ignore the case.
            if (files().stream().anyMatch(other -> nameOf(other).equalsIgnoreCase(nameOf(file)))) {
                throw new IllegalStateException(
                        file + " exists, and a sample is never replaced; record a new release under its own name");
            }
            String text = check(build).record(replica -> script.accept(new StateMachineDriver<>(replica, schema)));
            Files.createDirectories(directory);
            Files.move(Files.writeString(directory.resolve("." + release + ".new"), text), file);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot record " + file, e);
        }
    }

    /**
     * Checks that a build reads all samples. It applies each log with the recorded outcomes, from the start and from
     * the snapshot. It has the same rows, decodes them, and gives the same answers. If the build has a higher version,
     * the group then rises to it; the rows must still decode, and the answers must still be the same.
     *
     * @throws AssertionError at the first difference, or if there is no sample
     * @throws UncheckedIOException if a file cannot be read
     */
    public void verify(ApplicationBuild<?> build) {
        try {
            List<Path> files = files();
            if (files.isEmpty()) {
                throw new AssertionError("there is no file *" + SUFFIX + " in " + directory
                        + "; record a release, and commit its sample");
            }
            for (Path file : files) {
                check(build).verify(file.toString(), new String(Files.readAllBytes(file), StandardCharsets.UTF_8));
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot check the samples in " + directory, e);
        }
    }

    private SampleCheck check(ApplicationBuild<?> build) {
        return new SampleCheck(engine, build.parts(), mayChange, decodeRows);
    }

    private List<Path> files() throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> all = Files.list(directory)) {
            return all.filter(file ->
                            nameOf(file).endsWith(SUFFIX) && !nameOf(file).startsWith("."))
                    .sorted()
                    .toList();
        }
    }

    private static String nameOf(Path file) {
        return String.valueOf(file.getFileName());
    }
}
