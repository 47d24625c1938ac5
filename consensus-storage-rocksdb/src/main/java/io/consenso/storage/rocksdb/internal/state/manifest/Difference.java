// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.state.manifest;

import io.consenso.internal.codec.DescribedCodec.Member;
import java.util.Set;

/**
 * A difference between a manifest and a build. It does harm only if the stored rows do not meet its condition.
 *
 * @param name of the table, or of the index
 * @param text says what differs
 * @param fields those that {@link Condition#HAS_FIELDS} asks for
 */
public record Difference(Subject subject, String name, Condition condition, String text, Set<Member> fields) {
    public Difference {
        fields = Set.copyOf(fields);
    }

    public Difference(Subject subject, String name, Condition condition, String text) {
        this(subject, name, condition, text, Set.of());
    }

    /** What differs. */
    public enum Subject {
        TABLE("keep the former name, or pass both tables to the constructor and move the rows with"
                + " MigrationStep.convert; to delete the rows, declare MigrationStep.drop"),
        KEYS("keep the stored names with @JsonProperty or @JsonTypeName, or keep the former Table and declare"
                + " MigrationStep.fill from it to the new one"),
        VALUES("keep the stored names with @JsonProperty or @JsonTypeName, or keep the former Table and declare"
                + " convertedIn or MigrationStep.convert"),
        INDEX("keep the order of fields and constants, and the former name of a constant with @KeyName, or keep the"
                + " former index and declare MigrationStep.index with a new one"),
        STEP("declare the step"),
        REPEATED_STEP("keep the step in its former version; to run it twice, also declare it");

        private final String remedy;

        Subject(String remedy) {
            this.remedy = remedy;
        }
    }

    /** What makes a difference harmless, from the weakest condition to the strongest. */
    public enum Condition {
        /** The build only lacks names, as after a rollback, and the rows that are checked do not use them. */
        UNUSED,
        /** The build can decode every row. */
        DECODES,
        /** The build would write the stored bytes for every row. */
        SAME_BYTES,
        /** The build would write the stored bytes for every row, if it never left out certain fields. */
        HAS_FIELDS,
        /** The table has no rows. */
        EMPTY
    }

    /** Says what differs, and what to declare in a group with this version. */
    public String explain(int version) {
        return text + "; " + subject.remedy + " for a version above " + version;
    }

    /** Explains the failure of a codec on a row. Advises no migration if the JVM lacks a resource. */
    public String explain(int version, Throwable failure) {
        return MissingResource.explain(name, failure).orElseGet(() -> explain(version));
    }
}
