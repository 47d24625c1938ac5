// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.mutation;

import io.consenso.raft.TestedRaft;
import java.util.List;

/** Shows that the trial of the archive can fail, and that the unchanged code passes it. */
final class ArchiveMutantTest extends MutantTest {
    private static final List<Mutant> MUTANTS = List.of(
            new Mutant(
                    "unarchived-log-is-dropped",
                    "A member keeps the entries that the archive lacks.",
                    "consensus-api/Compaction.java",
                    "Math.min(wanted, allowed)",
                    "wanted"),
            new Mutant(
                    "retention-deletes-needed-log",
                    "The log after the oldest snapshot stays in the archive.",
                    "consensus-api/Retention.java",
                    "segment.last().index() <= base.index()",
                    "segment.first() <= base.index() + 1"),
            new Mutant(
                    "restore-passes-its-time",
                    "A restore contains no command after its time.",
                    "consensus-api/Moment.java",
                    "point.timeMillis() <= timeMillis",
                    "point.timeMillis() - 1 <= timeMillis"),
            new Mutant(
                    "restore-skips-an-entry",
                    "A restored replica applies every archived entry.",
                    "consensus-api/RestorePoint.java",
                    "unwritten.add(entry);",
                    "unwritten.add(entry.index() < last.index() ? entry"
                            + " : new Entry(entry.index(), 1, Entry.Kind.NOOP, io.consenso.Bytes.EMPTY));"));

    ArchiveMutantTest() {
        super(TestedRaft.class, MUTANTS, ArchiveProbe.class);
    }
}
