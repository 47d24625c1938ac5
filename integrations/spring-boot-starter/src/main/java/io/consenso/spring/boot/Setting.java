// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot;

import io.consenso.ForeignText;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.Environment;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/**
 * A key, variable, argument or system property of the application, with its name as it is written.
 *
 * @param name that name as Boot reads it
 * @param relaxed the source as Boot binds it
 */
record Setting(
        String written,
        ConfigurationPropertyName name,
        EnumerablePropertySource<?> source,
        ConfigurationPropertySource relaxed) {
    private static final int NAME_LENGTH_MAX = 200;
    private static final Pattern NO_LETTER = Pattern.compile("[^a-z0-9]");

    /** Returns all settings, beginning with the source that overrides the others. */
    static List<Setting> allOf(Environment environment) {
        List<Setting> settings = new ArrayList<>();
        for (ConfigurationPropertySource relaxed : ConfigurationPropertySources.get(environment)) {
            if (relaxed instanceof IterableConfigurationPropertySource
                    && relaxed.getUnderlyingSource() instanceof EnumerablePropertySource<?> source) {
                for (String written : source.getPropertyNames()) {
                    String dotted = source instanceof SystemEnvironmentPropertySource
                            ? written.replaceAll("_(\\d+)(?=_|$)", "[$1]").replace('_', '.')
                            : written;
                    ConfigurationPropertyName name = ConfigurationPropertyName.adapt(dotted, '.');
                    if (!name.isEmpty()) {
                        settings.add(new Setting(written, name, source, relaxed));
                    }
                }
            }
        }
        return settings;
    }

    static String letters(String text) {
        return NO_LETTER.matcher(text.toLowerCase(Locale.ROOT)).replaceAll("");
    }

    boolean isVariable() {
        return source instanceof SystemEnvironmentPropertySource;
    }

    /** Returns whether it is a variable or a system property. These may be meant for another program. */
    boolean isShared() {
        return isVariable() || source.getName().equals(StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME);
    }

    boolean isUnderPrefix() {
        return name.getElement(0, ConfigurationPropertyName.Form.UNIFORM).equals(PropertyNames.PREFIX);
    }

    boolean isItem() {
        int last = name.getNumberOfElements() - 1;
        return last > 0 && name.isNumericIndex(last);
    }

    /** Returns the name without the index of an item. */
    ConfigurationPropertyName key() {
        return isItem() ? name.getParent() : name;
    }

    /** Returns the parts of the key, in lower case and without dashes. */
    List<String> words() {
        ConfigurationPropertyName key = key();
        return IntStream.range(0, key.getNumberOfElements())
                .mapToObj(i -> letters(key.getElement(i, ConfigurationPropertyName.Form.UNIFORM)))
                .toList();
    }

    /** Returns the parts of the key, which is also split at its dashes. */
    List<String> dashedWords() {
        return List.of(key().toString().split("[.-]", -1));
    }

    String lettersFrom(int word) {
        List<String> words = words();
        return String.join("", words.subList(word, words.size()));
    }

    /** Returns the key of Consenso to which Boot binds this setting. */
    Optional<String> boundKey() {
        if (!isUnderPrefix()) {
            return Optional.empty();
        }
        Optional<String> key = PropertyNames.withLetters(lettersFrom(1))
                .filter(known -> !isItem() || PropertyNames.hasType(known, List.class));
        if (!isVariable()) {
            return key.filter(known -> key().equals(ConfigurationPropertyName.of(known)));
        }
        // An underscore stands for a dot or for a dash, but Boot does not accept each mixture.
        String index = isItem() ? "[" + name.getLastElement(ConfigurationPropertyName.Form.UNIFORM) + "]" : "";
        return key.filter(
                known -> relaxed.getConfigurationProperty(ConfigurationPropertyName.of(known + index)) != null);
    }

    /** Returns the value, with its placeholders and without the white space around it. */
    String text() {
        return Objects.toString(source.getProperty(written), "").strip();
    }

    @Override
    public String toString() {
        return ForeignText.line(written, NAME_LENGTH_MAX);
    }
}
