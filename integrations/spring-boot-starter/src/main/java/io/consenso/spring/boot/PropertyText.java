// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot;

import io.consenso.Addresses;
import io.consenso.ForeignText;
import io.consenso.PeerId;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/** Reads the values of properties as people type them. */
final class PropertyText {
    private PropertyText() {}

    /** Returns the value without the white space around it, or empty if it is missing or blank. */
    static Optional<String> text(String property, @Nullable String value) {
        // Boot leaves a placeholder that it cannot resolve in the value.
        if (value != null && value.contains("${")) {
            throw new StartFailure(
                    property + " is " + ForeignText.quoted(value) + ", but that variable is not set.",
                    "Set the variable. A shell may need 'export', also for HOSTNAME.");
        } else if (value != null && isQuoted(value)) {
            throw hasQuotes(property, value);
        }
        return Optional.ofNullable(value).map(String::strip).filter(text -> !text.isEmpty());
    }

    /** As a path, such a value would be relative, and so outside the volume of a container. */
    static boolean isQuoted(String value) {
        return value.matches("([\"']).*\\1");
    }

    static StartFailure hasQuotes(String property, String value) {
        return new StartFailure(
                property + " has quotes in its value " + ForeignText.line(value) + ".",
                "Remove them. They are kept in a properties file, an env file of Docker, and a list of variables in Compose.");
    }

    /** Returns the items as one text for {@link Addresses}. It keeps the line breaks, because they end comments. */
    static Optional<String> list(String property, List<String> items) {
        String list = items.stream()
                .flatMap(String::lines)
                .map(PropertyText::withoutBlankItems)
                .collect(Collectors.joining("\n"));
        return text(property, list.replaceFirst(",\\s*$", ""));
    }

    /** A placeholder with an empty default leaves a blank item. A final comma stays: it shows that the list goes on. */
    private static String withoutBlankItems(String line) {
        String items = Arrays.stream(line.split(",", -1))
                .filter(item -> !item.isBlank())
                .map(String::strip)
                .collect(Collectors.joining(","));
        return !items.isEmpty() && line.strip().endsWith(",") ? items + "," : items;
    }

    static List<PeerId> ids(String property, List<String> items) {
        return StartFailure.checking(
                property, () -> Addresses.parseIds(list(property, items).orElse("")));
    }

    /** Returns the value of a property before the properties are bound, also if it is blank. */
    static Optional<List<String>> find(Environment environment, String property) {
        return Optional.ofNullable(Binder.get(environment)
                .bind(property, Bindable.listOf(String.class))
                .orElse(null));
    }
}
