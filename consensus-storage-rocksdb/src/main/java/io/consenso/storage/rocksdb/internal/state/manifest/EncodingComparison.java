// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.state.manifest;

import io.consenso.internal.codec.DescribedCodec.Member;
import io.consenso.storage.rocksdb.internal.state.manifest.Difference.Condition;
import io.consenso.storage.rocksdb.internal.state.manifest.Difference.Subject;
import io.consenso.storage.rocksdb.proto.StateManifest.Encoding;
import io.consenso.storage.rocksdb.proto.StateManifest.JsonType;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Compares the stored encoding of the keys or the values of one table with the declared one. */
final class EncodingComparison {
    private static final Set<String> PRIMITIVES =
            Set.of("boolean", "char", "byte", "short", "int", "long", "float", "double");

    /** Within each list, a type can hold every value of the earlier ones. */
    private static final List<List<String>> WIDENINGS = List.of(
            List.of("byte", "short", "int", "long"),
            List.of("byte", "short", "int", "double"),
            List.of("Byte", "Short", "Integer", "Long", "BigInteger", "BigDecimal"),
            List.of("Byte", "Short", "Integer", "Double", "BigDecimal"));

    private final Subject subject;
    private final String table;
    private final Encoding stored;
    private final Encoding declared;
    private final Set<List<Integer>> compared = new HashSet<>();
    private final Set<Member> needed = new HashSet<>();
    private @Nullable Difference strongest;

    EncodingComparison(Subject subject, String table, Encoding stored, Encoding declared) {
        this.subject = subject;
        this.table = table;
        this.stored = stored;
        this.declared = declared;
    }

    /** Returns the difference with the strongest condition, which implies those of the others. */
    Optional<Difference> run() {
        if (!stored.getCodec().equals(declared.getCodec())) {
            // Values with a codec of the application are only tried on the first rows, whatever codec has written them.
            boolean isSampled = subject == Subject.VALUES && declared.getCodec().equals("custom");
            if (!isSampled && !declared.getCodec().equals("bytes")) {
                add(
                        mayHold(stored, declared) || mayHold(declared, stored) ? Condition.DECODES : Condition.EMPTY,
                        "the codec " + stored.getCodec(),
                        declared.getCodec());
            }
        } else if (stored.getTypesCount() > 0) {
            compareTypes(0, 0, "$", null);
        } else {
            Encodings.conditionOf(declared.getLayout(), stored.getLayout())
                    .ifPresent(condition -> add(
                            condition, "the fields (" + stored.getLayout() + ")", "(" + declared.getLayout() + ")"));
        }
        return Optional.ofNullable(strongest)
                .map(found -> new Difference(subject, table, found.condition(), found.text(), needed));
    }

    /** Returns whether an application may have written the inner format itself, and passed it to the outer codec. */
    private static boolean mayHold(Encoding outer, Encoding inner) {
        return switch (outer.getCodec()) {
            case "custom", "bytes" -> true;
            case "utf8" ->
                inner.getTypesCount() > 0 && !inner.getTypes(0).getKind().equals("String");
            default -> false;
        };
    }

    private void compareTypes(int storedPosition, int declaredPosition, String path, @Nullable Member field) {
        JsonType before = stored.getTypes(storedPosition);
        JsonType now = declared.getTypes(declaredPosition);
        if (subject == Subject.VALUES && widens(before.getKind(), now.getKind())) {
            return;
        } else if (!before.getKind().equals(now.getKind())) {
            Condition condition = conditionOf(before.getKind(), now.getKind(), field != null);
            String risk = "";
            if (condition == Condition.HAS_FIELDS) {
                needed.add(field);
                risk = ", which can confuse zero and null";
            }
            add(condition, "the type " + before.getKind() + " at " + path, now.getKind() + risk);
        } else if (compared.add(List.of(storedPosition, declaredPosition))) {
            before.getMembersMap().forEach((name, position) -> {
                if (now.containsMembers(name)) {
                    compareTypes(
                            position,
                            now.getMembersOrThrow(name),
                            path + "." + name,
                            now.getKind().equals("object") ? new Member(declaredPosition, name) : null);
                } else {
                    // The codecs fail at a name that they do not know.
                    boolean onlyLacks = before.getMembersMap()
                            .keySet()
                            .containsAll(now.getMembersMap().keySet());
                    add(
                            onlyLacks ? Condition.UNUSED : Condition.DECODES,
                            "the name '" + name + "' at " + path,
                            "only " + now.getMembersMap().keySet());
                }
            });
        }
    }

    private static Condition conditionOf(String before, String now, boolean isField) {
        if (before.equals("custom") || now.equals("custom")) {
            return Condition.DECODES;
        } else if (isField && PRIMITIVES.contains(before) != PRIMITIVES.contains(now)) {
            // Both zero and null are left out, so one would be read as the other, with the same bytes.
            return Condition.HAS_FIELDS;
        }
        return Condition.SAME_BYTES;
    }

    private static boolean widens(String before, String now) {
        return WIDENINGS.stream().anyMatch(row -> row.contains(before) && row.indexOf(before) < row.indexOf(now));
    }

    private void add(Condition condition, String before, String now) {
        if (strongest == null || condition.compareTo(strongest.condition()) > 0) {
            strongest = new Difference(
                    subject,
                    table,
                    condition,
                    "the stored " + (subject == Subject.KEYS ? "keys" : "values") + " of " + table + " have " + before
                            + ", but this build declares " + now);
        }
    }
}
