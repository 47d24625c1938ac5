// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot;

import io.consenso.Words;
import java.lang.reflect.Parameter;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.springframework.beans.BeanUtils;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;

/** Has the keys of {@link ConsensoProperties}, and finds other keys under {@code consenso}. Boot would ignore them. */
final class PropertyNames {
    static final String PREFIX = "consenso";

    private static final Map<String, Parameter> PARTS = parts(PREFIX, ConsensoProperties.class);
    private static final Map<String, String> BY_LETTERS =
            PARTS.keySet().stream().collect(Collectors.toUnmodifiableMap(PropertyNames::lettersOf, key -> key));

    private PropertyNames() {}

    private static Map<String, Parameter> parts(String section, Class<?> type) {
        Map<String, Parameter> parts = new LinkedHashMap<>();
        for (Parameter part : BeanUtils.getResolvableConstructor(type).getParameters()) {
            String key =
                    section + "." + part.getName().replaceAll("[A-Z]", "-$0").toLowerCase(Locale.ROOT);
            parts.putAll(part.getType().isRecord() ? parts(key, part.getType()) : Map.of(key, part));
        }
        return parts;
    }

    /** Returns all keys, such as {@code consenso.autopilot.leave-timeout}. */
    static List<String> all() {
        return List.copyOf(PARTS.keySet());
    }

    static boolean hasType(String key, Class<?> type) {
        Parameter part = PARTS.get(key);
        return part != null && part.getType().equals(type);
    }

    /** Returns the default as it would be written, or "" if there is none. */
    static String defaultOf(String key) {
        return Optional.ofNullable(PARTS.get(key))
                .map(part -> part.getAnnotation(DefaultValue.class))
                .map(value -> String.join(",", value.value()))
                .orElse("");
    }

    /** Returns the keys of a section such as {@code consenso.tls}. */
    private static List<String> below(String section) {
        return all().stream().filter(key -> key.startsWith(section + ".")).toList();
    }

    /** Returns the key that has these letters after its prefix. */
    static Optional<String> withLetters(String letters) {
        return Optional.ofNullable(BY_LETTERS.get(letters));
    }

    /** Returns the key that has these letters after its prefix, or almost. */
    static Optional<String> similar(String letters) {
        if (letters.equals("secure")) {
            // The nearest key means the opposite.
            return Optional.of(NetworkSettings.SECRET_FILE);
        }
        return all().stream()
                .filter(key -> Math.abs(lettersOf(key).length() - letters.length()) <= 2)
                .filter(key -> Words.distance(lettersOf(key), letters)
                        <= Math.min(2, lettersOf(key).length() / 3))
                .min(Comparator.comparingInt(key -> Words.distance(lettersOf(key), letters)));
    }

    private static String lettersOf(String key) {
        return Setting.letters(key.substring(PREFIX.length()));
    }

    /** Checks files and arguments. {@link IgnoredSettings} checks the sources that other programs use too. */
    static void check(List<Setting> settings, Consumer<StartFailure> doubts) {
        Set<String> faults = new TreeSet<>();
        for (Setting setting : settings) {
            refuseRemoved(setting);
            if (!setting.isShared() && setting.isUnderPrefix()) {
                fault(setting, doubts).ifPresent(faults::add);
            }
        }
        if (!faults.isEmpty()) {
            throw new StartFailure(String.join("\n", faults), "Correct or remove these keys.");
        }
    }

    /** Refuses {@code replace-lost-storage} also as a variable. With only a warning, a member would wait for a replacement for ever. */
    private static void refuseRemoved(Setting setting) {
        if (setting.isUnderPrefix()
                && setting.lettersFrom(1).equals("replaceloststorage")
                && !setting.text().isEmpty()) {
            throw new StartFailure(
                    setting + " is no longer a property of Consenso.",
                    "Remove it. To replace a lost disk, set consenso.autopilot.members in place of consenso.members,"
                            + " or run 'consenso replace-disk'.");
        }
    }

    private static Optional<String> fault(Setting setting, Consumer<StartFailure> doubts) {
        ConfigurationPropertyName name = setting.key();
        // YAML has an empty value for a section whose keys are commented out.
        if (setting.boundKey().isPresent()
                || (setting.text().isEmpty() && !below(name.toString()).isEmpty())) {
            return Optional.empty();
        } else if (setting.isItem() && PARTS.containsKey(name.toString())) {
            doubts.accept(new StartFailure(name + " takes one value, but no list.", "Correct or remove this key."));
            return Optional.empty();
        } else if (name.getNumberOfElements() == 1) {
            doubts.accept(new StartFailure(
                    PREFIX + " takes keys, but no value.", "In YAML, a blank must follow the colon of each key."));
            return Optional.empty();
        }
        return Optional.of(setting + " is not a property of Consenso." + hint(name, similar(setting.lettersFrom(1))));
    }

    private static String hint(ConfigurationPropertyName name, Optional<String> similar) {
        String section = name.chop(2).toString();
        if (PARTS.containsKey(section)) {
            return " " + section + " takes a value or a list, but no keys.";
        } else if (similar.isPresent()) {
            return suggest(List.of(similar.get()));
        }
        String last = "." + name.getLastElement(ConfigurationPropertyName.Form.DASHED);
        return suggest(all().stream()
                .filter(key -> key.startsWith(section + ".") || key.endsWith(last))
                .toList());
    }

    /** Returns a question with a leading blank, or nothing if there are no keys. */
    static String suggest(List<String> keys) {
        return keys.isEmpty() ? "" : " Did you mean " + String.join(" or ", keys) + "?";
    }
}
