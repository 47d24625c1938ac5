// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Words;
import io.consenso.cli.Arguments;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.aggregator.ArgumentsAccessor;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SimpleCommandLinePropertySource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Gives each spelling of a table to each way of setting a value. {@code lab/check chart} gives the same table to Helm.
 */
@Tag("long")
class SpellingsTest {
    private record Kind(String property, OptionSpec.Builder flag, Function<ConsensoProperties, Object> value) {}

    private static final Map<String, Kind> KINDS = Map.of(
            "switch",
            new Kind(
                    "consenso.autopilot.founding",
                    flag(boolean.class),
                    bound -> bound.autopilot().founding()),
            "duration",
            new Kind("consenso.request-timeout", flag(Duration.class), ConsensoProperties::requestTimeout),
            "size",
            new Kind(
                    "consenso.replica.snapshot-bytes",
                    flag(Long.class).converters(new Arguments.Size()),
                    bound -> bound.replica().snapshotBytes().toBytes()),
            "keyword",
            new Kind(
                    "consenso.engine",
                    flag(String.class).converters(text -> Words.keyword("--value", text, List.of("raft", "paxos"))),
                    ConsensoProperties::engine));

    private static OptionSpec.Builder flag(Class<?> type) {
        return OptionSpec.builder("--value").type(type);
    }

    @ParameterizedTest
    @CsvFileSource(
            resources = "/spellings.txt",
            delimiter = '|',
            quoteCharacter = '\'',
            ignoreLeadingAndTrailingWhitespace = false)
    void aSpellingMeansTheSameEverywhereOrIsRefusedByName(ArgumentsAccessor row) throws Exception {
        Kind kind = KINDS.get(row.getString(0));
        String text = row.getString(1);
        String key = kind.property();
        String variable = key.toUpperCase(Locale.ROOT).replaceAll("[.-]", "_");

        assertMeans(row.getString(2), "--value", () -> {
            OptionSpec option = kind.flag().build();
            Arguments.configure(new CommandLine(CommandSpec.create().addOption(option)), TimeUnit.SECONDS)
                    .parseArgs("--value=" + text);
            return option.getValue();
        });
        for (PropertySource<?> source : List.of(
                Apps.variables(Map.of(variable, text)),
                Apps.variables(Map.of(variable, text + "\r")),
                new SimpleCommandLinePropertySource("--" + key + "=" + text),
                Settings.properties(key + "=" + text + "\r\n"),
                Settings.yaml(key + ": '" + text + "'"),
                Settings.yaml(key + ": " + (text.contains("\"") ? "'" + text + "'" : text)))) {
            assertMeans(row.getString(row.size() - 1), key, () -> kind.value().apply(Settings.bind(source)));
        }
    }

    private static void assertMeans(String meaning, String name, Callable<Object> reading) throws Exception {
        if (meaning.equals("refused")) {
            assertThatThrownBy(reading::call).hasMessageContaining(name);
        } else {
            Object value = reading.call();
            assertThat(value instanceof Duration time ? Long.toString(time.toSeconds()) : value.toString())
                    .isEqualToIgnoringCase(meaning);
        }
    }
}
