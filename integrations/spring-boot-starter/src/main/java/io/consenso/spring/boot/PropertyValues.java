// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot;

import io.consenso.ForeignText;
import io.consenso.Quantities;
import io.consenso.Words;
import io.consenso.internal.advice.MissingUnit;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.convert.ApplicationConversionService;
import org.springframework.core.convert.ConversionException;
import org.springframework.util.unit.DataSize;

/**
 * Binds the switches, durations, sizes and keywords of {@link ConsensoProperties} with the parsers of the command line. A
 * blank value selects the default. Other properties of the application keep the converters of Boot.
 */
final class PropertyValues extends AbstractBindHandler {
    private static final Logger LOG = ForeignText.logger(PropertyValues.class);

    private static final Set<String> LISTS_OF_NAMES = Set.of(
            "consenso.retired-groups",
            "consenso.autopilot.new-groups",
            "consenso.leader.roles",
            GroupBeans.PARTITION_NAMES);

    private final Map<Class<?>, BiFunction<String, String, Object>> parsers;
    private final Set<String> foreign;
    private final Consumer<StartFailure> doubts;

    /** The type of the property, while Boot looks up its text. Boot creates a handler for each binding. */
    private @Nullable Class<?> parsed;

    /**
     * @param allowsShortTimes whether a time below its minimum is only logged, because tests use such times
     * @param foreign the keys that have no effect, and whose values may be meant for another program
     */
    PropertyValues(BindHandler parent, boolean allowsShortTimes, Set<String> foreign, Consumer<StartFailure> doubts) {
        super(parent);
        this.foreign = foreign;
        this.doubts = doubts;
        parsers = Map.of(
                boolean.class, (_, text) -> Words.isOn(text),
                Boolean.class, (_, text) -> Words.isOn(text),
                Duration.class, (key, text) -> duration(key, text, allowsShortTimes),
                DataSize.class, (key, text) -> size(key, text),
                ConsensoProperties.Engine.class, (_, text) -> engine(text));
    }

    @Override
    @SuppressWarnings("unchecked") // onSuccess returns a value of the type T
    public <T> @Nullable Bindable<T> onStart(ConfigurationPropertyName name, Bindable<T> target, BindContext context) {
        Class<?> type = target.getType().toClass();
        parsed = PropertyNames.hasType(name.toString(), type) && parsers.containsKey(type) ? type : null;
        return super.onStart(name, parsed == null ? target : (Bindable<T>) Bindable.of(Object.class), context);
    }

    @Override
    public @Nullable Object onSuccess(
            ConfigurationPropertyName name, Bindable<?> target, BindContext context, Object result) {
        Class<?> pending = parsed;
        parsed = null;
        String key = name.toString();
        Object value = result;
        if (pending != null) {
            String text = result.toString().strip();
            if (text.isEmpty()) {
                return null;
            }
            value = parse(key, text, pending);
        } else if (result instanceof List<?> names && LISTS_OF_NAMES.contains(key)) {
            checkNames(key, names.stream().map(String::valueOf).toList());
        } else if (result instanceof String text && key.equals("consenso.cluster")) {
            value = text.strip();
        }
        return super.onSuccess(name, target, context, value);
    }

    @Override
    public @Nullable Object onFailure(
            ConfigurationPropertyName name, Bindable<?> target, BindContext context, Exception error) throws Exception {
        parsed = null;
        return foreign.contains(name.toString()) ? null : super.onFailure(name, target, context, error);
    }

    @Override
    public void onFinish(
            ConfigurationPropertyName name, Bindable<?> target, BindContext context, @Nullable Object result)
            throws Exception {
        parsed = null;
        super.onFinish(name, target, context, result);
    }

    /** A text that only Boot can read is doubtful. No released build has read the keys of partitions in that way. */
    private Object parse(String key, String text, Class<?> type) {
        if (PropertyText.isQuoted(text)) {
            throw PropertyText.hasQuotes(key, text);
        }
        try {
            return Objects.requireNonNull(parsers.get(type)).apply(key, text);
        } catch (IllegalArgumentException e) {
            StartFailure failure = StartFailure.invalid(key, e);
            Object value = readByBoot(text, type);
            if (value == null || IgnoredSettings.OF_PARTITIONS.contains(key)) {
                throw failure;
            }
            doubts.accept(failure);
            return value;
        }
    }

    private static @Nullable Object readByBoot(String text, Class<?> type) {
        try {
            return ApplicationConversionService.getSharedInstance().convert(text, type);
        } catch (ConversionException _) {
            return null;
        }
    }

    private Duration duration(String key, String text, boolean allowsShort) {
        if (text.matches("\\+?[0-9]{6,15}[dD]")) {
            // Many days stand for "never". Boot accepts more than the 292 years of Quantities.
            return Duration.ofDays(Long.parseLong(text.substring(0, text.length() - 1)));
        } else if (!text.matches("\\+?[0-9]{1,18}")) {
            return Quantities.parseDuration(text);
        }
        long millis = Long.parseLong(text);
        Optional<String> doubt = MissingUnit.ofTime(lastWord(key), text);
        if (doubt.isPresent() && !allowsShort) {
            if (IgnoredSettings.OF_PARTITIONS.contains(key) && MissingUnit.isTooShort(lastWord(key), text)) {
                // No released build has run with such a value.
                throw new IllegalArgumentException(doubt.get());
            }
            report(key, doubt.get());
        } else if (millis > 0) {
            LOG.warn("{} has no unit, and so means {} ms. Write {}ms or {}s", key, millis, millis, millis);
        }
        return Duration.ofMillis(millis);
    }

    /** In the properties of Boot, KB to TB are powers of 1,024. */
    private DataSize size(String key, String text) {
        MissingUnit.ofSize(lastWord(key), text).ifPresent(doubt -> report(key, doubt));
        return DataSize.ofBytes(Quantities.parseBytes(text.replaceAll("(?i)(?<=[0-9\\s][kmgt])(?=b\\b)", "i")));
    }

    private void report(String key, String doubt) {
        doubts.accept(StartFailure.invalid(key, new IllegalArgumentException(doubt)));
    }

    private static String lastWord(String key) {
        return key.substring(key.lastIndexOf('.') + 1);
    }

    private static ConsensoProperties.Engine engine(String text) {
        return ConsensoProperties.Engine.valueOf(
                Words.keyword("the engine", text, List.of("raft", "paxos")).toUpperCase(Locale.ROOT));
    }

    /** Any text is a valid name of a group or role, so nothing else would notice these mistakes. */
    private void checkNames(String key, List<String> names) {
        Stream.concat(Stream.of(String.join(",", names)), names.stream())
                .filter(text -> PropertyText.isQuoted(text.strip()))
                .findFirst()
                .ifPresent(text -> doubts.accept(PropertyText.hasQuotes(key, text)));
        for (String name : names) {
            if (name.strip().matches("(?s).*(\\R|\\s#|\\$\\{).*")) {
                doubts.accept(new StartFailure(
                        key + " has the name " + ForeignText.quoted(name)
                                + ", with a line break, a comment or a variable that is not set.",
                        "Write only names, with commas between them."));
            }
        }
    }
}
