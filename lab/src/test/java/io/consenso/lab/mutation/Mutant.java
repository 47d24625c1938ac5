// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.mutation;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A planted bug: a replacement in one source file.
 *
 * @param name a short unique name, with hyphens between the words
 * @param rule the guarantee that the bug breaks
 * @param file the module and the name of the source file, without its package: {@code consensus-raft/Voter.java}
 * @param original the text to replace, which must occur exactly once; white space between tokens is ignored
 * @param replacement the new text
 * @param scenario the test that must find the bug, as {@code Class#method}, if random runs rarely find it or if it only
 *     affects progress. The test must have no parameters. Of JUnit's callbacks, only those after each test are called
 */
public record Mutant(
        String name, String rule, String file, String original, String replacement, Optional<String> scenario) {
    private static final Pattern TOKEN = Pattern.compile("\\w+|\\S");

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

    String module() {
        return file.substring(0, file.lastIndexOf('/'));
    }

    String fileName() {
        return file.substring(file.lastIndexOf('/') + 1);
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
        return Pattern.compile(TOKEN.matcher(original)
                .results()
                .map(token -> Pattern.quote(token.group()))
                .collect(Collectors.joining("\\s*")));
    }
}
