// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot;

import io.consenso.ForeignText;
import io.consenso.Words;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.CommandLinePropertySource;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.env.PropertySource;

/**
 * Reports variables, system properties, arguments and keys under other prefixes that are meant for Consenso, but have no
 * effect. The application may have such names of its own. So a setting is accepted if a placeholder uses it, or if the
 * property that it resembles has its value.
 */
final class IgnoredSettings {
    private static final Logger LOG = ForeignText.logger(IgnoredSettings.class);
    private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{([^:{}]+)");
    private static final Pattern NO_OPTION =
            Pattern.compile("(?:^|,)((?:-D|\\p{Pd}*)(consenso\\.[a-z0-9.-]+))=([^,]*)");

    /** An application without partitions may have variables of its own that resemble these. */
    static final Set<String> OF_PARTITIONS = Set.of(
            "consenso.partitions",
            "consenso.copies",
            "consenso.zone",
            "consenso.move-from-silent-node-after",
            "consenso.drain-timeout");

    private final ConfigurableEnvironment environment;
    private final Mode mode;
    private final boolean isInMemoryByChoice;
    private final boolean hasPartitions;
    private final List<Setting> settings;
    private final Set<String> faults = new TreeSet<>();

    private IgnoredSettings(
            ConfigurableEnvironment environment, List<Setting> settings, Mode mode, boolean hasPartitions) {
        this.hasPartitions = hasPartitions;
        this.environment = environment;
        this.mode = mode;
        isInMemoryByChoice = mode.isInMemoryByChoice(environment);
        this.settings = settings;
    }

    static void check(
            ConfigurableEnvironment environment,
            List<Setting> settings,
            Mode mode,
            boolean hasPartitions,
            Consumer<StartFailure> doubts) {
        new IgnoredSettings(environment, settings, mode, hasPartitions).check(doubts);
    }

    /**
     * Throws if a setting that has no effect asks for TLS. Call it for a transport that has none. Even a group that has run
     * with such a setting refuses it, because its operator believes that the connections are protected.
     */
    static void refuseThoseForTls(ConfigurableEnvironment environment) {
        List<Setting> settings = Setting.allOf(environment);
        Stream<String> names = settings.stream()
                .filter(setting -> Resemblance.isAboutTls(setting) && !isInPlaceholder(setting, settings))
                .filter(setting ->
                        Words.asSwitch(setting.text()).orElse(!setting.text().isEmpty()))
                .map(Setting::toString);
        Stream<String> arguments = environment.getPropertySources().stream()
                .flatMap(IgnoredSettings::strayArguments)
                .filter(argument -> Resemblance.isCredential(argument.key()))
                .map(argument -> "The argument " + argument.name());
        String problems = Stream.concat(names, arguments)
                .map(name -> name + " has no effect, so the connections would not be encrypted.")
                .collect(Collectors.joining("\n"));
        if (!problems.isEmpty()) {
            throw new StartFailure(
                    problems,
                    "Set " + NetworkSettings.SECRET_FILE + " or " + NetworkSettings.BUNDLE
                            + ", or remove these settings.");
        }
    }

    /** Returns the keys of partitions that variables or system properties set. */
    static Set<String> sharedOfPartitions(Environment environment) {
        return Setting.allOf(environment).stream()
                .filter(Setting::isShared)
                .flatMap(setting -> setting.boundKey().stream())
                .filter(OF_PARTITIONS::contains)
                .collect(Collectors.toUnmodifiableSet());
    }

    private void check(Consumer<StartFailure> doubts) {
        for (Setting setting : settings) {
            Resemblance.of(setting).ifPresent(resemblance -> check(setting, resemblance));
        }
        environment.getPropertySources().forEach(this::checkArguments);
        if (!faults.isEmpty()) {
            StartFailure failure = new StartFailure(
                    String.join("\n", faults),
                    "Correct the names or their indentation, or remove these settings."
                            + (mode == Mode.LOCAL && !isInMemoryByChoice
                                    ? " For one replica in memory, set consenso.local=true."
                                    : ""));
            if (mode == Mode.LOCAL) {
                // One of these settings may be the reason why the process has no peers.
                throw failure;
            }
            doubts.accept(failure);
        }
        if (!hasPartitions && mode != Mode.CLIENT && !isInMemoryByChoice) {
            settings.stream()
                    .filter(setting ->
                            setting.boundKey().filter(OF_PARTITIONS::contains).isPresent())
                    .filter(setting -> !setting.text().isEmpty() && !isInPlaceholder(setting, settings))
                    .forEach(IgnoredSettings::reportWithoutPartitions);
        }
    }

    /** Otherwise the whole state would be stored as one group, which cannot be divided later. */
    private static void reportWithoutPartitions(Setting setting) {
        String problem = setting + " has no effect, because no bean is a Partitions.StateMachineFactory.";
        if (!setting.isShared() && setting.boundKey().equals(Optional.of("consenso.partitions"))) {
            throw new StartFailure(problem, "Declare such a bean in place of the state machine, or remove the key.");
        }
        LOG.warn(problem);
    }

    private void check(Setting setting, Resemblance resemblance) {
        String text = setting.text();
        // Many tools unset a variable by leaving it blank.
        if ((text.isEmpty() && resemblance.kind() != Resemblance.Kind.MISSPELT)
                || isInPlaceholder(setting, settings)
                || resemblance.keys().stream().anyMatch(key -> agrees(setting, resemblance.kind(), key))) {
            return;
        }
        String problem = setting + " is not a property of Consenso." + PropertyNames.suggest(resemblance.keys());
        if (isRefused(resemblance)) {
            faults.add(problem);
        } else {
            LOG.warn("{} Consenso ignores it", problem);
        }
    }

    private boolean isRefused(Resemblance resemblance) {
        if (!hasPartitions && OF_PARTITIONS.containsAll(resemblance.keys())) {
            return false;
        }
        return switch (resemblance.kind()) {
            case MISSPELT -> true;
            case MISPLACED, SWITCH ->
                !isInMemoryByChoice && resemblance.keys().stream().anyMatch(this::mayBeRead);
            case BORROWED ->
                !isInMemoryByChoice
                        && resemblance.keys().stream()
                                .anyMatch(key -> mayBeRead(key) && value(key).isEmpty());
            case OF_MEMBERS -> !isInMemoryByChoice && mode == Mode.LOCAL;
            case UNKNOWN -> false;
        };
    }

    /** A client may share the variables of the members, while only their profile has the placeholders. */
    private boolean mayBeRead(String key) {
        return mode != Mode.CLIENT || !key.matches("consenso\\.(id|data|members|listen|autopilot\\..*)");
    }

    private boolean agrees(Setting setting, Resemblance.Kind kind, String key) {
        Optional<Boolean> written = Words.asSwitch(setting.text());
        if (kind != Resemblance.Kind.SWITCH || written.isEmpty()) {
            return hasValue(key, setting.text());
        }
        String value = value(key)
                .filter(text -> !text.isBlank())
                // A secret turns TLS on too.
                .or(() -> key.equals(NetworkSettings.BUNDLE) ? value(NetworkSettings.SECRET_FILE) : Optional.empty())
                .orElse(PropertyNames.defaultOf(key));
        boolean isOn = Words.asSwitch(value).orElse(!value.isEmpty());
        return written.get().equals(isOn != setting.dashedWords().contains("no"));
    }

    private static boolean isInPlaceholder(Setting setting, List<Setting> settings) {
        String letters = Setting.letters(setting.written());
        return settings.stream()
                .flatMap(other -> PLACEHOLDER.matcher(other.text()).results())
                .anyMatch(placeholder -> Setting.letters(placeholder.group(1)).equals(letters));
    }

    /** A script may have passed the text on, also as a part of a path or of a list. */
    private boolean hasValue(String key, String text) {
        String part = text.replaceAll("\\s|(?<=.)/$", "");
        Pattern whole = Pattern.compile("(?<!\\w)" + Pattern.quote(part) + "(?!\\w)");
        return !text.isEmpty()
                && value(key)
                        .map(value -> value.replaceAll("\\s", ""))
                        .filter(value -> whole.matcher(value).find())
                        .isPresent();
    }

    private Optional<String> value(String key) {
        return PropertyNames.hasType(key, List.class)
                ? PropertyText.find(environment, key).map(items -> String.join(",", items))
                : Optional.ofNullable(
                        Binder.get(environment).bind(key, String.class).orElse(null));
    }

    private void checkArguments(PropertySource<?> source) {
        strayArguments(source)
                .filter(argument -> !isInMemoryByChoice && !hasValue(argument.key(), argument.value()))
                .forEach(argument -> faults.add("The argument " + argument.name() + " sets no property. Did you mean --"
                        + argument.key() + "?"));
    }

    /** An argument that is meant to set this key, but does not. */
    private record StrayArgument(String name, String key, String value) {}

    /** Boot binds only arguments that begin with two hyphens, and the JVM reads -D only before the jar. */
    private static Stream<StrayArgument> strayArguments(PropertySource<?> source) {
        if (!(source instanceof CommandLinePropertySource)) {
            return Stream.empty();
        }
        String arguments = Objects.toString(
                source.getProperty(CommandLinePropertySource.DEFAULT_NON_OPTION_ARGS_PROPERTY_NAME), "");
        return NO_OPTION.matcher(arguments).results().flatMap(argument -> {
            String letters = Setting.letters(argument.group(2)).substring(PropertyNames.PREFIX.length());
            return PropertyNames.similar(letters).stream()
                    .map(key -> new StrayArgument(ForeignText.line(argument.group(1)), key, argument.group(3)));
        });
    }
}
