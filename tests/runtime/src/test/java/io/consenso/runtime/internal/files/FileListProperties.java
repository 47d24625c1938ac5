// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.files;

import static io.consenso.tests.fixtures.AnyInput.checkBytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.runtime.internal.files.ListedFile.Kind;
import io.consenso.runtime.proto.SnapshotHeader;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** Gives any bytes to the decoder of the list of files, and checks the sums of checksums. */
class FileListProperties {
    private static final FileList SAMPLE = new FileList(List.of(
            new ListedFile("CURRENT", Kind.MUTABLE, 1, 16, 7),
            new ListedFile("a/b/12.sst", Kind.IMMUTABLE, -2, 1L << 33, -9),
            new ListedFile("a/c", Kind.EMPTY_DIRECTORY, 0, 0, 0),
            new ListedFile("x.x/x", Kind.MUTABLE, 0, 0, 0)));

    private static byte[] encoded(FileList list) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        list.writeTo(out);
        return out.toByteArray();
    }

    @Property(tries = 500)
    void anAcceptedListStaysInItsDirectory(@ForAll Random random) throws Exception {
        ByteArrayOutputStream head = new ByteArrayOutputStream();
        DirectoryHeader.marked(SnapshotHeader.getDefaultInstance()).writeDelimitedTo(head);
        SAMPLE.writeTo(head);
        assertThat(DirectoryHeader.readList(new ByteArrayInputStream(head.toByteArray())))
                .contains(SAMPLE);
        checkBytes(random, List.of(head.toByteArray()), IOException.class, bytes -> {
            FileList list =
                    DirectoryHeader.readList(new ByteArrayInputStream(bytes)).orElse(SAMPLE);
            for (ListedFile file : list.files()) {
                Path path = Path.of("live").resolve(file.name());
                assertThat(path.normalize().equals(path) && path.startsWith("live"))
                        .isTrue();
                assertThat(file.length()).isNotNegative();
            }
        });
    }

    @Example
    void invalidListsAreRefused() throws IOException {
        List<List<ListedFile>> lists = new ArrayList<>();
        for (String name :
                List.of("", "/a", "a/", "..", "a/../../b", "./a", "a\\b", "a\0", "\u00e4", "a".repeat(1_025))) {
            lists.add(List.of(file(name, 1, 1)));
        }
        lists.add(List.of(file("a", 1, 1), file("a", 2, 1)));
        lists.add(List.of(file("a", 1, 1), file("b", 1, 1)));
        lists.add(List.of(file("a", 1, 1), file("a.b", 2, 1), file("a/b", 3, 1)));
        lists.add(List.of(file("a", 1, -1)));
        lists.add(List.of(file("a", 1, Long.MAX_VALUE)));
        for (List<ListedFile> files : lists) {
            byte[] bytes = encoded(new FileList(files));
            assertThatThrownBy(() -> FileList.read(new ByteArrayInputStream(bytes)), "%s", files)
                    .hasMessageStartingWith("the list of files is invalid");
        }
        assertThatThrownBy(() -> FileList.read(new ByteArrayInputStream(new byte[] {1, 0, 0, 0})))
                .hasMessageContaining("16777216 entries");
    }

    private static ListedFile file(String name, long id, long length) {
        return new ListedFile(name, Kind.MUTABLE, id, length, 0);
    }

    @Property(tries = 100)
    void checksumsOfPartsGiveThatOfTheWhole(@ForAll byte[] first, @ForAll byte[] second) {
        assertThat(Checksums.joined(
                        Bytes.wrap(first).crc32c(), Bytes.wrap(second).crc32c(), second.length))
                .isEqualTo(Bytes.concat(List.of(Bytes.wrap(first), Bytes.wrap(second)))
                        .crc32c());
    }
}
