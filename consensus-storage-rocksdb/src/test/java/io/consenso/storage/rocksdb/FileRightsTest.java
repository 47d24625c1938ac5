// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.SnapshotMeta;
import io.consenso.spi.SnapshotStore;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks who can read a storage directory. The tests with other users need root and {@code setpriv}. */
@Tag("process")
final class FileRightsTest {
    private static final PeerId SELF = PeerId.of("a");
    private static final int VOLUME_GROUP = 20_000;

    private final Path root;
    private final Path data;

    FileRightsTest(@TempDir Path root) throws IOException {
        this.root = setMode(root.toRealPath(), "755");
        data = this.root.resolve("parent/data");
    }

    @Test
    void aNewDirectoryIsPrivateAndItsParentsAreNot() throws IOException {
        use(data);
        assertThat(modes(data, "", "log", "snapshots/1-shop")).containsOnly("700");
        assertThat(modes(data, "STORAGE", "MARK", "LOCK")).containsOnly("600");
        assertThat(modes(root, "parent")).isEqualTo(modes(Files.createDirectory(root.resolve("usual")), ""));
    }

    @Test
    void aStartClosesExistingDataButAnInspectionChangesNothing() throws IOException {
        use(data);
        Files.createDirectory(data.resolve("damaged-1"));
        openToAll(data);
        ReadOnlyStorage.open(data).close();
        assertThat(modes(data, "", "log", "snapshots", "damaged-1")).containsOnly("755");

        use(data);
        assertThat(modes(data, "", "log", "snapshots", "damaged-1")).containsOnly("700");
    }

    @Test
    void aDirectoryWithOtherFilesKeepsItsRights() throws IOException {
        setMode(Files.createDirectories(data.resolve("photos")), "755");
        setMode(data, "755");
        use(data);
        assertThat(modes(data, "", "photos")).containsOnly("755");
        assertThat(modes(data, "log", "snapshots/1-shop")).containsOnly("700");
    }

    @Test
    void anEmptyTemporaryDirectoryOfAllUsersKeepsItsRights() throws IOException {
        use(setMode(Files.createDirectories(data), "1777"));
        assertThat(modes(data, "", "log")).containsExactly("1777", "700");
    }

    @ParameterizedTest
    @ValueSource(strings = {"log", "log/journal", "snapshots"})
    void aPartOnAnotherDiskIsClosedToo(String part) throws IOException {
        use(data);
        openToAll(data);
        Files.createSymbolicLink(data.resolve(part), Files.move(data.resolve(part), root.resolve("moved")));
        use(data);
        assertThat(modes(root, "", "moved")).containsExactly("755", "700");
    }

    @Test
    void anotherUserCanStillAskWhetherTheProcessHasEnded() throws IOException {
        try (RocksStorage _ = RocksStorage.open(data, SELF);
                DirectoryStream<Path> sockets = Files.newDirectoryStream(data, "OWNER-*")) {
            assertThat(modes(sockets.iterator().next(), "")).containsOnly("666");
        }
    }

    @Test
    void dataThatIsMovedAsideIsPrivate() throws IOException {
        use(data);
        openToAll(data);
        assertThat(modes(RocksStorage.moveAside(data), "")).containsOnly("700");
    }

    @Test
    void rootDoesNotLockANodeOutOfADirectoryOfRoot() throws IOException {
        requireRoot();
        use(data);
        Files.setAttribute(data.resolve("LOCK"), "unix:uid", 20_001);
        use(setMode(data, "777"));
        assertThat(modes(data, "")).containsOnly("777");
    }

    @Test
    void anotherUserCanReadNoFileAfterAStart() throws Exception {
        requireRoot();
        use(data);
        openToAll(data);
        setMode(root.resolve("parent"), "755");
        assertThat(readableFiles(20_001, 20_001)).isNotEmpty();
        use(data);
        assertThat(readableFiles(20_001, 20_001)).isEmpty();
    }

    /** The directory is the mount point, which belongs to root. Each pod has another user, and the group of the volume. */
    @Test
    void podsWithDifferentUsersShareAVolumeWithAnFsGroup() throws Exception {
        requireRoot();
        Files.setAttribute(Files.createDirectories(data), "unix:gid", VOLUME_GROUP);
        setMode(data, "2777");
        setMode(root.resolve("parent"), "755");
        String classPath = copyClassPath();

        startPod(20_001, classPath);
        assertThat(modes(data, "", "log", "snapshots/1-shop")).containsExactly("2777", "2750", "2750");
        assertThat(readableFiles(20_003, 20_003)).isEmpty();
        assertThat(readableFiles(20_002, VOLUME_GROUP)).contains("/journal/");

        // The kubelet gives the group its rights before it starts a pod.
        run(List.of("chmod", "-R", "g+rwX", data.toString()));
        startPod(20_002, classPath);
        assertThat(readableFiles(20_003, 20_003)).isEmpty();
    }

    /** Uses the directory that the argument names. */
    static final class Pod {
        private Pod() {}

        static void main(String[] args) throws IOException {
            use(Path.of(args[0]));
        }
    }

    private static void use(Path directory) throws IOException {
        var meta = new SnapshotMeta(1, 1, Membership.of(List.of(SELF)));
        try (RocksStorage storage = RocksStorage.open(directory, SELF)) {
            try (SnapshotStore.Writing snapshot = storage.snapshots("shop").create(meta)) {
                snapshot.commit();
            }
        }
    }

    private void startPod(int user, String classPath) throws Exception {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        runAs(user, VOLUME_GROUP, java, "-XX:-UsePerfData", "-cp", classPath, Pod.class.getName(), data.toString());
    }

    /** Other users may be unable to read the build and the local repository. */
    private String copyClassPath() throws Exception {
        List<String> copies = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            if (!entry.isEmpty() && Files.exists(Path.of(entry))) {
                copies.add(root.resolve("classes-" + copies.size()).toString());
                run(List.of("cp", "-rL", entry, copies.getLast()));
                run(List.of("chmod", "-R", "a+rX", copies.getLast()));
            }
        }
        return String.join(File.pathSeparator, copies);
    }

    /** Gives the user every name, because a directory that cannot be listed may still be entered. */
    private String readableFiles(int user, int group) throws Exception {
        List<String> command = new ArrayList<>(
                List.of("sh", "-c", "for file; do if test -r \"$file\"; then echo \"$file\"; fi; done", "sh"));
        try (Stream<Path> files = Files.walk(data)) {
            files.filter(Files::isRegularFile).map(Path::toString).forEach(command::add);
        }
        return runAs(user, group, command.toArray(String[]::new));
    }

    private static String runAs(int user, int group, String... command) throws Exception {
        Stream<String> prefix = Stream.of("setpriv", "--reuid=" + user, "--regid=" + group, "--clear-groups");
        return run(Stream.concat(prefix, Stream.of(command)).toList());
    }

    private static String run(List<String> command) throws Exception {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }

    private static void requireRoot() {
        assumeTrue("root".equals(System.getProperty("user.name")) && Files.exists(Path.of("/usr/bin/setpriv")));
    }

    /** Sets the rights that release 0.8 gave its files with the usual umask. */
    private static void openToAll(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.toList()) {
                setMode(file, Files.isDirectory(file) ? "755" : "644");
            }
        }
    }

    private static Path setMode(Path path, String mode) throws IOException {
        return Files.setAttribute(path, "unix:mode", Integer.parseInt(mode, 8));
    }

    private static List<String> modes(Path directory, String... names) throws IOException {
        List<String> modes = new ArrayList<>();
        for (String name : names) {
            modes.add(Integer.toOctalString((int) Files.getAttribute(directory.resolve(name), "unix:mode") & 0xfff));
        }
        return modes;
    }
}
