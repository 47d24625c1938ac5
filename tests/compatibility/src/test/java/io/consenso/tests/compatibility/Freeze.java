// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import static java.util.stream.Collectors.joining;

import io.consenso.examples.DirectoryTree;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;

/** Records what the user docs of this checkout show. {@code tests/compatibility/freeze} runs it. */
final class Freeze {
    private Freeze() {}

    /** Takes the folder of the frames, and the folder to replace. */
    public static void main(String[] args) throws Exception {
        UserDocs docs = UserDocs.in(Releases.CHECKOUT);
        Map<String, String> code =
                DocumentedCode.of(Releases.CHECKOUT, docs, TextFiles.read(Path.of(args[0]), ".java"));
        Map<String, String> lists = new TreeMap<>();
        Path scratch = Files.createTempDirectory("freeze");
        try {
            for (OfferedList list : OfferedList.values()) {
                lists.put(
                        list.word() + ".txt",
                        list.lines(docs.codeWords(), scratch).stream()
                                // A script that the docs name counts with all that its --help shows.
                                .filter(line -> list != OfferedList.COMMANDS || docs.mentions(line.split(" ", -1)[0]))
                                .collect(joining("\n", "", "\n")));
            }
        } finally {
            DirectoryTree.delete(scratch);
        }
        Path frozen = Path.of(args[1]);
        DirectoryTree.delete(Files.createDirectories(frozen));
        TextFiles.write(frozen, lists);
        TextFiles.write(frozen.resolve("code"), code);
    }
}
