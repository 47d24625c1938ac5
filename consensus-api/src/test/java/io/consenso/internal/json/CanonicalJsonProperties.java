// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.json;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.CodecException;
import java.util.List;
import java.util.function.UnaryOperator;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;

class CanonicalJsonProperties {
    /** Plain and escaped forms of characters, with surrogates that are paired, unpaired and reversed. */
    private static final List<String> PIECES = List.of(
            "a", "b", "Z", " ", "é", "€", "<", "/", "\\/", "\\\"", "\\\\", "\\n", "\\t", "\\b", "\n", "\0", "\177",
            "\\u0061", "\\u001F", "\\u0022", "😀", "\uD83D", "\uDE00", "\\uD83D", "\\uDE00", "\uFFFD");

    @Property(tries = 5_000)
    void givesTheTextOfTheRelease(@ForAll("values") String value) {
        String array = "[" + value + "]";
        assertThat(outcome(CanonicalJson::ofOnlyElement, array)).isEqualTo(outcome(ReleasedJson::ofOnlyElement, array));
    }

    private static String outcome(UnaryOperator<String> rewrite, String array) {
        try {
            return rewrite.apply(array);
        } catch (CodecException e) {
            return "refused: " + e.getMessage();
        }
    }

    @Provide
    Arbitrary<String> values() {
        return values(3);
    }

    private static Arbitrary<String> values(int depth) {
        Arbitrary<String> strings = joined(Arbitraries.of(PIECES), "\"", "", "\"");
        Arbitrary<String> literals = Arbitraries.of("0", "-1.5E3", " true", "null ");
        if (depth == 0) {
            return Arbitraries.oneOf(strings, literals);
        }
        Arbitrary<String> inner = values(depth - 1);
        return Arbitraries.oneOf(
                strings,
                joined(inner, "[", ", ", "]"),
                joined(inner, String.valueOf(JsonCodec.SET_START), ",", "]"),
                joined(Combinators.combine(strings, inner).as((name, value) -> name + " :" + value), "{", ",", "}"));
    }

    private static Arbitrary<String> joined(Arbitrary<String> parts, String start, String separator, String end) {
        return parts.list().ofMaxSize(4).map(list -> start + String.join(separator, list) + end);
    }
}
