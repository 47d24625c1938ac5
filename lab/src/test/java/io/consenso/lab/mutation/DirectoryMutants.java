// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.mutation;

import java.util.List;

/** Bugs in the snapshots of a state in files. */
final class DirectoryMutants {
    private DirectoryMutants() {}

    static List<Mutant> all() {
        return List.of(
                mutant(
                        "captured-file-not-synced",
                        "A captured file is synced before the commit.",
                        "CapturedDirectory",
                        "files.disk().sync(path);",
                        "",
                        "DirectoryPowerLossTest#aCaptureSurvivesAPowerFailureAtEachStep"),
                mutant(
                        "names-of-files-not-synced",
                        "The names of the files are synced before the commit.",
                        "DirectoryStore",
                        "files.disk().sync(files.storedFiles());",
                        "",
                        "DirectoryPowerLossTest#aCaptureSurvivesAPowerFailureAtEachStep"),
                mutant(
                        "old-files-deleted-before-the-commit",
                        "The files of a snapshot stay until the next one is durable.",
                        "DirectoryStore",
                        "files.disk().sync(files.storedFiles());",
                        "StateFiles.retain(files.storedFiles(), list.keys()); files.disk().sync(files.storedFiles());",
                        "DirectoryPowerLossTest#aCaptureSurvivesAPowerFailureAtEachStep"),
                mutant(
                        "files-of-failed-commit-deleted",
                        "A start keeps the files of a head whose commit has failed.",
                        "DirectoryStore",
                        "isCertain |= Files.notExists(files.uncertainMark());",
                        "isCertain = true;",
                        "DirectoryCommitTest#aStartOfTheReplicaKeepsTheFilesOfAHeadThatMayAppear"),
                mutant(
                        "fetched-file-not-synced",
                        "A fetched file is synced before it gets its name.",
                        "DirectoryFetch",
                        "files.disk().sync(part.path);",
                        "",
                        "DirectoryPowerLossTest#aFetchAndItsInstallationSurviveAPowerFailureAtEachStep"),
                mutant(
                        "fetched-file-not-verified",
                        "A fetched file is verified.",
                        "DirectoryFetch",
                        "!part.reading.matches(part.file)",
                        "part.length < 0",
                        "DirectoryDamageTest#aFetchedFileWithAWrongChecksumIsFetchedAgain"),
                mutant(
                        "file-known-by-its-name",
                        "A file keeps its checksum only if it is the same file.",
                        "CapturedDirectory",
                        "StateFiles.isSameFile(path, files.stored(before))",
                        "Files.size(path) == before.length()",
                        "DirectorySnapshotTest#anotherFileWithTheSameNameAndLengthIsNotTakenForTheOldOne"),
                mutant(
                        "changing-file-linked-into-the-state",
                        "Only immutable files are linked into the live directory.",
                        "LiveDirectory",
                        "&& file.kind() == Kind.IMMUTABLE && state.isImmutable(file.name())",
                        "",
                        "DirectorySnapshotTest#aStartBuildsTheStateFromTheSnapshotAndTheLog"),
                mutant(
                        "changing-file-linked-into-the-snapshot",
                        "A snapshot has copies of the files that change.",
                        "CapturedDirectory",
                        "StateFiles.isSameFile(captured, original)",
                        "copied == null",
                        "DirectorySnapshotTest#aLinkToAFileThatChangesIsReplacedByACopy"),
                mutant(
                        "damaged-state-stays",
                        "A state that shares a damaged file is replaced.",
                        "FileDamage",
                        "links.damaged(cause)",
                        "links.damage()",
                        "DirectoryDamageTest#oneOfTwoVotersIsRepairedAlthoughNothingCanBeCommitted"),
                mutant(
                        "damaged-state-captured",
                        "A damaged state is never captured.",
                        "LiveLinks",
                        "if (damage != null) {",
                        "if (keys == null) {",
                        "DirectoryDamageTest#aDamagedStateIsNeverCaptured"),
                mutant(
                        "damaged-new-file-stored",
                        "The state verifies a file before its first snapshot.",
                        "CapturedDirectory",
                        "requireIntact(name, path);",
                        "",
                        "DirectoryDamageTest#aFileThatIsDamagedBeforeItsFirstCaptureIsNotStored"),
                mutant(
                        "damaged-own-file-skipped",
                        "A repair verifies the own files that it does not fetch.",
                        "DirectoryFetch",
                        "store.isDoubtful() &&",
                        "store == null &&",
                        "DirectoryDamageTest#damageAtAStartIsRepairedAndOnlyDamagedFilesAreFetched"),
                mutant(
                        "damaged-file-sent",
                        "A file is verified before it is sent.",
                        "DirectoryStore",
                        "directory.mustVerify(file, inFile, bytes)",
                        "bytes < 0",
                        "DirectoryDamageTest#aDamagedFileIsNotSent"),
                mutant(
                        "no-check-after-a-halt",
                        "A start after a halt verifies all files.",
                        "FileDamage",
                        "hasHalted = true; } mark();",
                        "hasHalted = true; }",
                        "DirectoryDamageTest#aStartReadsLargeFilesOnlyAfterAHalt"),
                mutant(
                        "older-snapshot-for-damaged-files",
                        "A repair asks for a snapshot that can replace the damaged one.",
                        "StoredDamage",
                        "Math.max(Math.max(neededIndex(), applied), snapshots.damagedDirectoryIndex())",
                        "Math.max(neededIndex(), applied)",
                        "DirectoryDamageTest#aDamagedSnapshotIsNotReplacedByAnOlderOne"),
                mutant(
                        "older-build-reads-a-directory",
                        "The header of a directory names a version that older builds refuse.",
                        "DirectoryHeader",
                        ".setVersion(EntryCodec.toProto(needed))",
                        "",
                        "DirectorySnapshotTest#anOlderBuildSeesAVersionThatItRefusesButTheGroupKeepsItsOwn"),
                mutant(
                        "directory-before-its-version",
                        "Snapshots are streams until all members know directories.",
                        "LiveDirectory",
                        "group.application() < state.directoriesFrom()",
                        "group == null",
                        "DirectorySnapshotTest#aGroupSwitchesFromStreamsNodeByNode"));
    }

    private static Mutant mutant(
            String name, String rule, String type, String original, String replacement, String scenario) {
        return new Mutant(name, rule, "io/consenso/runtime/" + type + ".java", original, replacement).foundBy(scenario);
    }
}
