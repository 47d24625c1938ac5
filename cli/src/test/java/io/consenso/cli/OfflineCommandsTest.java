// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.consenso.Bytes;
import io.consenso.LogPosition;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.SnapshotMeta;
import io.consenso.engine.MembershipCodec;
import io.consenso.spi.Entry;
import io.consenso.spi.Log;
import io.consenso.spi.SnapshotStore;
import io.consenso.spi.Storage;
import io.consenso.storage.rocksdb.ReadOnlyStorage;
import io.consenso.storage.rocksdb.RocksOptions;
import io.consenso.storage.rocksdb.RocksStorage;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** What {@code verify}, {@code dump} and {@code repair} do to a directory, and what they leave alone. */
final class OfflineCommandsTest {
    private static final PeerId A = PeerId.of("a");
    private static final PeerId B = PeerId.of("b");
    private static final Membership ALONE = Membership.of(List.of(A));
    private static final Membership THREE = Membership.of(List.of(A, B, PeerId.of("c")));
    private static final int HEADER = 20;
    private static final int CONTENT = 500;

    @TempDir
    Path data;

    /** Stores a group with a snapshot that has these members, and one entry after it. */
    private void store(String group, Membership members, Membership... changed) throws IOException {
        RocksOptions options = RocksOptions.builder().journalBytesMax(1 << 20).build();
        try (RocksStorage storage = RocksStorage.open(data, A, options)) {
            try (SnapshotStore.Writing writing = storage.snapshots(group).create(new SnapshotMeta(5, 1, members))) {
                writing.out().write(new byte[1000]);
                writing.commit();
            }
            Entry entry = changed.length == 0
                    ? new Entry(6, 1, Entry.Kind.NOOP, Bytes.EMPTY)
                    : new Entry(6, 1, Entry.Kind.MEMBERSHIP, MembershipCodec.encode(members, changed[0]));
            Log.Batch batch = new Log.Batch(
                    Optional.empty(), OptionalLong.empty(), List.of(entry), Optional.of(new LogPosition(5, 1)));
            storage.write(List.of(new Storage.GroupBatch(group, batch)));
        }
    }

    private static List<Path> find(Path directory, String regex) throws IOException {
        try (Stream<Path> all = Files.walk(directory)) {
            return all.filter(path -> directory.relativize(path).toString().matches(regex))
                    .toList();
        }
    }

    private void damageSnapshot(String group, int at) throws IOException {
        Path file = find(data, "snapshots.\\d+-" + group + ".*snapshot").getFirst();
        byte[] content = Files.readAllBytes(file);
        content[at] ^= 1;
        Files.write(file, content);
    }

    private static Map<Path, Integer> files(Path directory) throws IOException {
        Map<Path, Integer> files = new TreeMap<>();
        for (Path path : find(directory, ".+")) {
            files.put(
                    directory.relativize(path),
                    Files.isRegularFile(path)
                            ? Bytes.wrap(Files.readAllBytes(path)).crc32c()
                            : 0);
        }
        return files;
    }

    private String run(int exitCode, String command) {
        List<String> arguments = new ArrayList<>(List.of(command.split(" ")));
        arguments.addAll(List.of("--data", data.toString()));
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output, true);
        int found =
                Consenso.commandLine(Map.of()).setOut(writer).setErr(writer).execute(arguments.toArray(String[]::new));
        assertThat(found).as(output.toString()).isEqualTo(exitCode);
        return output.toString();
    }

    private String runUnchanged(int exitCode, String command) throws IOException {
        Map<Path, Integer> before = files(data);
        String output = run(exitCode, command);
        assertThat(files(data)).as(output).isEqualTo(before);
        return output;
    }

    private Path aside() throws IOException {
        return find(data, "damaged-\\d+").getFirst();
    }

    @Test
    void anIntactDirectoryStaysAsItIs() throws IOException {
        store("orders", THREE);
        assertThat(runUnchanged(0, "verify")).contains("no damage; snapshot up to entry 5, log up to entry 6");
        assertThat(runUnchanged(0, "dump --group orders")).contains("6 epoch 1 noop");
        assertThat(runUnchanged(Consenso.USAGE, "dump --group other")).contains("has the groups [orders]");
        assertThat(runUnchanged(0, "repair --yes")).contains("no damage");
    }

    @Test
    void aNewerFormatIsNoDamage() throws IOException {
        store("orders", THREE);
        String text = "consenso-storage 3\n";
        Files.writeString(
                data.resolve("STORAGE"),
                text + "crc32c " + Integer.toHexString(Bytes.ofUtf8(text).crc32c()) + "\n");
        assertThat(runUnchanged(1, "repair --yes --has-peers"))
                .contains("newer build")
                .doesNotContain("damage");
    }

    @Test
    void movesOnlyTheDamagedGroupAndKeepsItsData() throws IOException {
        store("orders", ALONE);
        store("stock", THREE);
        damageSnapshot("stock", CONTENT);
        assertThat(runUnchanged(1, "verify")).contains("orders (): no damage", "stock (): DAMAGED", "other members");
        assertThat(runUnchanged(1, "repair"))
                .contains("stock: ", "copies on [b, c]")
                .doesNotContain("orders");
        Map<Path, Integer> snapshots = files(data.resolve("snapshots/2-stock"));

        assertThat(run(0, "repair --yes")).contains("replace-disk for [stock]");
        assertThat(run(0, "verify"))
                .contains("orders (): no damage; snapshot up to entry 5")
                .doesNotContain("stock");
        assertThat(files(aside().resolve("snapshots/2-stock"))).isEqualTo(snapshots);
        try (ReadOnlyStorage kept = ReadOnlyStorage.open(aside())) {
            assertThat(kept.log("stock").entries(6, 7, 100)).hasSize(1);
        }
    }

    @Test
    void neverMovesTheOnlyCopy() throws IOException {
        store("alone", ALONE);
        store("shrunk", THREE, ALONE);
        store("learner", ALONE.withLearner(B, ""));
        store("witness", Membership.of(List.of(A, B), List.of(B)));
        List<String> groups = List.of("alone", "shrunk", "learner", "witness");
        for (String group : groups) {
            damageSnapshot(group, CONTENT);
        }
        assertThat(runUnchanged(1, "repair --yes --has-peers").lines())
                .filteredOn(line -> line.contains("refused: this is the only copy"))
                .hasSameSizeAs(groups);

        store("stock", THREE);
        damageSnapshot("stock", CONTENT);
        assertThat(run(1, "repair --yes")).contains("replace-disk for [stock]");
        try (ReadOnlyStorage storage = ReadOnlyStorage.open(data)) {
            assertThat(storage.groups()).containsExactlyInAnyOrderElementsOf(groups);
        }
    }

    @Test
    void unknownMembersNeedTheWordOfTheOperator() throws IOException {
        store("stock", THREE);
        damageSnapshot("stock", HEADER);
        assertThat(runUnchanged(1, "repair --yes")).contains("its members cannot be read", "--has-peers");
        run(0, "repair --yes --has-peers");
    }

    @Test
    @Tag("slow")
    void damageOfASharedPartMovesAllGroups() throws IOException {
        store("orders", THREE);
        store("stock", THREE);
        Files.delete(data.resolve("log/rocksdb/CURRENT"));
        assertThat(runUnchanged(1, "repair")).contains("orders: copies on [b, c]", "stock: copies on [b, c]", "--yes");
        Map<Path, Integer> before = files(data);
        before.remove(Path.of("LOCK"));
        run(0, "repair --yes");
        assertThat(files(aside())).isEqualTo(before);
    }

    @Test
    void damageOfASharedPartDoesNotMoveAnOnlyCopy() throws IOException {
        store("orders", THREE, ALONE);
        store("stock", THREE);
        for (String file : List.of("log/rocksdb/CURRENT", "STORAGE")) {
            Files.writeString(data.resolve(file), "damaged");
            assertThat(runUnchanged(1, "repair --yes --has-peers")).contains("orders: refused: this is the only copy");
        }
    }

    @Test
    void unknownGroupsNeedTheWordOfTheOperator() throws IOException {
        store("stock", THREE);
        for (Path file : find(data, "log.(journal.\\d+|rocksdb.CURRENT)")) {
            Files.delete(file);
        }
        assertThat(runUnchanged(1, "repair --yes")).contains("Some groups may be missing");
        run(0, "repair --yes --has-peers");
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void rootLeavesNoFileOfItsOwn(@TempDir Path elsewhere) throws IOException {
        assumeTrue(System.getProperty("user.name").equals("root"));
        store("orders", THREE);
        store("stock", THREE);
        damageSnapshot("stock", CONTENT);
        UserPrincipal user =
                data.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName("65534");
        for (Path path : find(data, ".*")) {
            Files.setOwner(path, user);
        }
        Path link = Files.createSymbolicLink(data.resolve("log/link"), elsewhere);
        assertThat(runUnchanged(1, "repair --yes")).contains("is a link", "Run the command as");
        Files.delete(link);

        run(0, "repair --yes");
        for (Path path : find(data, ".*")) {
            assertThat(Files.getOwner(path)).as(path.toString()).isEqualTo(user);
        }
    }

    @Test
    @Tag("process")
    @EnabledOnOs(OS.LINUX)
    void aFullOrReadOnlyVolumeIsNoDamage(@TempDir Path volume) throws Exception {
        store("orders", THREE);
        String output = runWithMounts(volume, """
                cp -a "$data" "$volume/d" && ! cat /dev/zero > "$volume/ballast" || exit
                "$@" repair --yes --data "$volume/d" && mount -o remount,ro "$volume" && "$@" verify --data "$volume/d"
                """);
        assertThat(output).contains("no damage\n", "orders (): no damage");
    }

    @Test
    @Tag("process")
    @EnabledOnOs(OS.LINUX)
    void aDirectoryIsNeverMovedInPart(@TempDir Path volume) throws Exception {
        store("orders", THREE);
        Files.delete(data.resolve("log/rocksdb/CURRENT"));
        Map<Path, Integer> before = files(data);
        String output = runWithMounts(volume, """
                cp -a "$data/log/." "$volume" && mount --bind "$volume" "$data/log" && ! "$@" repair --yes --data "$data"
                """);
        assertThat(output).contains("is a mount point");
        assertThat(files(data)).isEqualTo(before);
    }

    /** Runs a script that must succeed, with a small volume that only it can see. Its arguments start the tool. */
    private String runWithMounts(Path volume, String script) throws Exception {
        String mounting =
                "data=$1 volume=$2; shift 2; mount -t tmpfs -o size=8m none \"$volume\" || exit; echo mounted\n";
        List<String> command = new ArrayList<>(List.of("unshare", "-rm", "sh", "-c", mounting + script, "sh"));
        command.addAll(List.of(data.toString(), volume.toString()));
        command.add(ProcessHandle.current().info().command().orElse("java"));
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), Consenso.class.getName()));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        int exitCode = process.waitFor();
        assumeTrue(output.contains("mounted\n"), output);
        assertThat(exitCode).as(output).isZero();
        return output;
    }
}
