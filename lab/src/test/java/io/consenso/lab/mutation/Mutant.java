// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.mutation;

import java.util.Arrays;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A planted bug: a replacement in one source file.
 *
 * @param name a short unique name, with hyphens between the words
 * @param rule the guarantee that the bug breaks
 * @param file the path of the source file below the source root, such as {@code io/consenso/raft/Voter.java}.
 *     The file may also lie in a package below that directory
 * @param original the text to replace, which must occur exactly once; white space matches any white space
 * @param replacement the new text
 * @param scenario the test that must find the bug, as {@code Class#method}, if random runs rarely find it or if it only
 *     affects progress. The test must have no parameters. Of JUnit's callbacks, only those after each test are called
 */
public record Mutant(
        String name, String rule, String file, String original, String replacement, Optional<String> scenario) {
    /** Throws {@link IllegalArgumentException} if a text is empty or the replacement changes nothing. */
    public Mutant {
        if (name.isBlank() || original.isBlank() || original.equals(replacement)) {
            throw new IllegalArgumentException("mutant '" + name + "' changes nothing");
        }
    }

    /** Creates a mutant that random runs find. */
    public Mutant(String name, String rule, String file, String original, String replacement) {
        this(name, rule, file, original, replacement, Optional.empty());
    }

    /** Returns a copy with this directed scenario. */
    Mutant foundBy(String test) {
        return new Mutant(name, rule, file, original, replacement, Optional.of(test));
    }

    /**
     * Returns the source with the bug. Throws {@link IllegalStateException} if the original text does not occur exactly
     * once. The mutant must then be adapted to the source.
     */
    public String applyTo(String source) {
        Matcher place = pattern().matcher(source);
        if (!place.find()) {
            throw new IllegalStateException("mutant " + name + " is stale: " + file + " has no \"" + original + "\"");
        }
        String mutated = source.substring(0, place.start()) + replacement + source.substring(place.end());
        if (place.find()) {
            throw new IllegalStateException(
                    "mutant " + name + " is ambiguous: " + file + " has more than one \"" + original + "\"");
        }
        return mutated;
    }

    private Pattern pattern() {
        return Pattern.compile(Arrays.stream(original.strip().split("\\s+"))
                .map(Pattern::quote)
                .collect(Collectors.joining("\\s+")));
    }
}
