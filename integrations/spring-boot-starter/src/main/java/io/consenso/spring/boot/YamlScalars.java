// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.math.BigDecimal;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.springframework.boot.origin.OriginLookup;
import org.springframework.boot.origin.TextResourceOrigin;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.Resource;

/** Finds values that YAML has changed: it reads the id {@code no} as false, {@code 010} as 8, and {@code 1.10} as 1.1. */
final class YamlScalars {
    /** A number or a switch, after an anchor if there is one. */
    private static final Pattern SCALAR =
            Pattern.compile("(?i)(?:&\\S+\\s+)?([-+.0-9][\\w.:+-]*|true|false|yes|no|on|off)(?![^\\s,\\]}])");

    private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{([^:}]+)(:[^}]*)?}");

    private YamlScalars() {}

    static void check(List<Setting> settings, Consumer<StartFailure> doubts) {
        // Boot takes a value, or all items of a list, from the first source that has the key.
        Map<String, String> deciding = new HashMap<>();
        for (Setting setting : settings) {
            String source = setting.source().getName();
            setting.boundKey()
                    .filter(key -> deciding.computeIfAbsent(key, _ -> source).equals(source))
                    .ifPresent(key -> check(key, referredTo(setting, settings), doubts));
        }
    }

    /** Returns the setting that provides the value, if the value is nothing but a placeholder. */
    private static Setting referredTo(Setting setting, List<Setting> settings) {
        Matcher placeholder = PLACEHOLDER.matcher(setting.text());
        if (!placeholder.matches()) {
            return setting;
        }
        String name = Setting.letters(placeholder.group(1));
        return settings.stream()
                .filter(other -> Setting.letters(other.written()).equals(name))
                .findFirst()
                .orElse(setting);
    }

    private static void check(String key, Setting setting, Consumer<StartFailure> doubts) {
        Object value = setting.source().getProperty(setting.written());
        if (!(value instanceof Number || value instanceof Boolean)) {
            return;
        }
        String read = value.toString();
        String written = written(setting.source(), setting.written()).orElse(read);
        boolean isText = PropertyNames.hasType(key, String.class) || PropertyNames.hasType(key, List.class);
        if (isText && !written.equals(read)) {
            doubts.accept(new StartFailure(
                    setting + " is " + written + ", but YAML reads that as " + read + ".",
                    "Put it in quotes. If members have already run with this value, write \"" + read + "\"."));
        } else if (!isText && value instanceof Number number && isMisread(written, number)) {
            doubts.accept(new StartFailure(
                    setting + " is " + written
                            + (isWhole(number)
                                    ? ", but YAML reads that as " + number.longValue() + "."
                                    : ", which is no whole number."),
                    "Write a number without leading zeros, points and colons, and a time or size with its unit."
                            + " If members have already run with this value, write " + number.longValue() + "."));
        }
    }

    /** Finds a fraction, a point between thousands, and a number in base 8 or 60. */
    private static boolean isMisread(String written, Number read) {
        return !isWhole(read)
                || written.matches("\\+?[1-9][0-9]{0,2}\\.000")
                || (written.matches("\\+?0[0-9_]+|.*:.*") && !isSame(written, read.toString()));
    }

    private static boolean isWhole(Number number) {
        return number.doubleValue() == Math.rint(number.doubleValue());
    }

    private static boolean isSame(String written, String read) {
        return !written.contains(":")
                && new BigDecimal(written.replace("_", "")).toString().equals(read);
    }

    /** Returns the text at the place in the file that the value comes from. */
    private static Optional<String> written(PropertySource<?> source, String name) {
        if (!(OriginLookup.getOrigin(source, name) instanceof TextResourceOrigin origin)) {
            return Optional.empty();
        }
        Resource file = origin.getResource();
        TextResourceOrigin.Location place = origin.getLocation();
        if (file == null || place == null) {
            return Optional.empty();
        }
        try {
            byte[] bytes = file.getContentAsByteArray();
            // YAML also accepts UTF-16 with a byte order mark, which Windows PowerShell writes.
            boolean isWide = bytes.length > 0 && Byte.toUnsignedInt(bytes[0]) >= 0xFE;
            return new String(bytes, isWide ? UTF_16 : UTF_8)
                    .replaceFirst("^\\x{FEFF}", "")
                    .lines()
                    .skip(place.getLine())
                    .findFirst()
                    .filter(line -> place.getColumn() < line.codePointCount(0, line.length()))
                    .map(line -> SCALAR.matcher(line.substring(line.offsetByCodePoints(0, place.getColumn()))))
                    .filter(Matcher::lookingAt)
                    .map(scalar -> scalar.group(1));
        } catch (IOException | IllegalStateException _) {
            // A resource that came as a stream cannot be read twice.
            return Optional.empty();
        }
    }
}
