// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot;

import io.consenso.ForeignText;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.core.env.Environment;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** Finds keys under {@code consenso} that {@link ConsensoProperties} does not have. Boot would ignore them. */
final class PropertyNames {
    private static final ConfigurationPropertyName PREFIX = ConfigurationPropertyName.of("consenso");
    private static final int NAME_LENGTH_MAX = 200;

    private PropertyNames() {}

    /** Returns all keys, such as {@code consenso.autopilot.leave-timeout}. */
    static List<String> all() {
        return keys(PREFIX.toString(), ConsensoProperties.class).toList();
    }

    private static Stream<String> keys(String key, Class<?> type) {
        if (!type.isRecord()) {
            return Stream.of(key);
        }
        return Arrays.stream(type.getRecordComponents())
                .flatMap(part -> keys(
                        key + "." + part.getName().replaceAll("[A-Z]", "-$0").toLowerCase(Locale.ROOT),
                        part.getType()));
    }

    static void check(Environment environment) {
        List<String> known = all();
        Set<String> faults = new TreeSet<>();
        for (ConfigurationPropertySource source : ConfigurationPropertySources.get(environment)) {
            if (source instanceof IterableConfigurationPropertySource names) {
                names.stream()
                        .filter(PREFIX::isAncestorOf)
                        .filter(name -> !isEmptySection(name, names, known))
                        .forEach(name -> fault(withoutIndex(name), names, known).ifPresent(faults::add));
            }
        }
        if (!faults.isEmpty()) {
            throw new StartFailure(String.join("\n", faults), "Correct or remove these keys.");
        }
    }

    /** Throws if one of these keys is indented below another section, or has the prefix of the artifacts. */
    static void requireNotMisplaced(Environment environment, List<String> keys) {
        for (ConfigurationPropertySource source : ConfigurationPropertySources.get(environment)) {
            if (source instanceof IterableConfigurationPropertySource names) {
                names.forEach(name -> requireNotMisplaced(name, keys));
            }
        }
    }

    private static void requireNotMisplaced(ConfigurationPropertyName name, List<String> keys) {
        String text = ("." + name).replaceFirst("\\[\\d+]$", "").replace(".consensus.", ".consenso.");
        for (String key : keys) {
            if (text.endsWith("." + key)) {
                throw new StartFailure(
                        "Consenso is not configured, but " + ForeignText.line(name.toString(), NAME_LENGTH_MAX)
                                + " is set. Did you mean " + key + "?",
                        "Correct the key or its indentation. For one replica in memory, set consenso.local=true.");
            }
        }
    }

    /** YAML has an empty value for a section whose keys are commented out. */
    private static boolean isEmptySection(
            ConfigurationPropertyName name, ConfigurationPropertySource source, List<String> known) {
        ConfigurationProperty property = source.getConfigurationProperty(name);
        return property != null
                && "".equals(property.getValue())
                && known.stream().anyMatch(key -> key.startsWith(name + "."));
    }

    private static ConfigurationPropertyName withoutIndex(ConfigurationPropertyName name) {
        return name.isNumericIndex(name.getNumberOfElements() - 1) ? name.getParent() : name;
    }

    private static Optional<String> fault(
            ConfigurationPropertyName name, ConfigurationPropertySource source, List<String> known) {
        Object origin = source.getUnderlyingSource();
        boolean isVariable = origin instanceof SystemEnvironmentPropertySource;
        String letters = letters(name.toString());
        // In the name of a variable, an underscore stands for a dot or for a dash.
        if (known.stream()
                .anyMatch(key ->
                        isVariable ? letters(key).equals(letters) : name.equals(ConfigurationPropertyName.of(key)))) {
            return Optional.empty();
        }
        Optional<String> similar = known.stream()
                .filter(key -> distance(letters(key), letters)
                        <= Math.min(2, letters(key).length() / 3))
                .min(Comparator.comparingInt(key -> distance(letters(key), letters)));
        if (similar.isEmpty() && (isVariable || isSystemProperties(origin))) {
            // Kubernetes sets CONSENSO_PORT and more for a service of that name. The command and the testkit have
            // theirs.
            return Optional.empty();
        }
        String shown = isVariable ? name.toString().toUpperCase(Locale.ROOT).replace('.', '_') : name.toString();
        return Optional.of(ForeignText.line(shown, NAME_LENGTH_MAX) + " is not a property of Consenso."
                + hint(name, similar, known));
    }

    private static boolean isSystemProperties(@Nullable Object origin) {
        return origin instanceof PropertySource<?> source
                && source.getName().equals(StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME);
    }

    private static String hint(ConfigurationPropertyName name, Optional<String> similar, List<String> known) {
        String section = name.chop(2).toString();
        if (known.contains(section)) {
            return " " + section + " takes a value or a list, but no keys.";
        } else if (similar.isPresent()) {
            return " Did you mean " + similar.get() + "?";
        }
        String last = "." + name.getLastElement(ConfigurationPropertyName.Form.DASHED);
        List<String> near = known.stream()
                .filter(key -> key.startsWith(section + ".") || key.endsWith(last))
                .toList();
        return near.isEmpty() ? "" : " Did you mean " + String.join(" or ", near) + "?";
    }

    private static String letters(String key) {
        String letters = key.substring(PREFIX.toString().length())
                .toLowerCase(Locale.ROOT)
                .replaceAll("[^a-z0-9]", "");
        return letters.substring(0, Math.min(letters.length(), NAME_LENGTH_MAX));
    }

    /** Returns the Levenshtein distance. */
    private static int distance(String one, String other) {
        int[] row = IntStream.rangeClosed(0, other.length()).toArray();
        for (int i = 0; i < one.length(); i++) {
            int diagonal = row[0]++;
            for (int j = 0; j < other.length(); j++) {
                int replaced = diagonal + (one.charAt(i) == other.charAt(j) ? 0 : 1);
                diagonal = row[j + 1];
                row[j + 1] = Math.min(replaced, 1 + Math.min(row[j], diagonal));
            }
        }
        return row[other.length()];
    }
}
