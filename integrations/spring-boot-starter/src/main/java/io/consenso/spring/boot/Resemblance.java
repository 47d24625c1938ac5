// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot;

import static io.consenso.spring.boot.PropertyNames.PREFIX;

import io.consenso.Words;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Says which properties a setting that Boot does not bind may be meant to set, judging by its name.
 *
 * @param keys these properties; empty if there is no good guess
 */
record Resemblance(Kind kind, List<String> keys) {
    /** How sure it is that the setting is a mistake. */
    enum Kind {
        /** The name is no word, and nearly that of a property. */
        MISSPELT,
        /** It has the name of a property, but in another place. */
        MISPLACED,
        /** It turns on or off what the property turns on. */
        SWITCH,
        /** It has the name of a property for safety, but under a prefix that the application may use itself. */
        BORROWED,
        /** It describes members in words of its own, such as {@code CONSENSO_PEERS}. */
        OF_MEMBERS,
        /** It only mentions Consenso. */
        UNKNOWN
    }

    /** For a service named {@code consenso} or {@code consenso-NAME}, Kubernetes sets these and one for its port. */
    private static final Pattern SERVICE_VARIABLE =
            Pattern.compile(".*_(SERVICE_HOST|SERVICE_PORT(_.+)?|PORT_\\d+_(TCP|UDP|SCTP)(_(PROTO|PORT|ADDR))?)");

    private static final Set<String> VARIABLES_OF_TOOLS = Set.of("at", "group", "tls", "timeout", "parent");
    private static final Set<String> SYSTEM_PROPERTIES_OF_TOOLS =
            Set.of("seed", "seeds", "schedule", "schedules", "files", "scripts", "log", "command");
    private static final Pattern WORD_FOR_MEMBERS =
            Pattern.compile("members?|peers?|address(es)?|nodes|hosts|servers|seeds|datadir|nodeid");

    private static final Pattern WORDS_FOR_TLS =
            Pattern.compile("(m?tls|ssl|keystore|truststore).*|(cluster)?secret(file|path)?|clientkey(file|path)?");

    /** Any other word makes a name that the application may have, such as {@code CONSENSO_CLIENT_ID}. */
    private static final Set<String> FILLERS =
            Set.of(PREFIX, "no", "enabled", "dir", "directory", "path", "name", "node", "replica", "autopilot", "raft");

    private static final Map<String, String> SWITCHES_OF_SECTIONS = Map.of(
            "tls", "consenso.tls.bundle",
            "autopilot", "consenso.autopilot.members",
            "client", "consenso.client.addresses",
            "coordination", "consenso.coordination.enabled");
    private static final Set<String> WORDS_NEAR_PREFIX =
            Set.of("consent", "consents", "condense", "consensus", "consensys");

    /** A section that is indented too far, and the group of the artifacts. */
    private static final Set<String> FOREIGN_ROOTS = Set.of("spring", "server", "management", "logging", "io");

    /** Returns empty if Boot binds the setting, or if it has nothing to do with the properties. */
    static Optional<Resemblance> of(Setting setting) {
        if (setting.isVariable() && isOfService(setting)) {
            return Optional.empty();
        } else if (!setting.isUnderPrefix()) {
            return underOtherPrefix(setting);
        }
        return !setting.isShared()
                        || setting.words().size() == 1
                        || setting.boundKey().isPresent()
                        || isOfTool(setting)
                ? Optional.empty()
                : Optional.of(underPrefix(setting));
    }

    /** Returns whether the name of a setting that Boot does not bind says that it is about the TLS of Consenso. */
    static boolean isAboutTls(Setting setting) {
        if (setting.boundKey().isPresent() || (setting.isVariable() && isOfService(setting))) {
            return false;
        }
        return (setting.isUnderPrefix()
                        && WORDS_FOR_TLS.matcher(setting.lettersFrom(1)).matches())
                || of(setting).stream().flatMap(found -> found.keys().stream()).anyMatch(Resemblance::isCredential);
    }

    static boolean isCredential(String key) {
        return key.equals(NetworkSettings.SECRET_FILE) || key.equals(NetworkSettings.BUNDLE);
    }

    private static boolean isOfService(Setting variable) {
        return SERVICE_VARIABLE.matcher(variable.written()).matches()
                || (variable.written().endsWith("_PORT") && variable.text().matches("(tcp|udp|sctp)://.*"));
    }

    private static boolean isOfTool(Setting setting) {
        if (!setting.isVariable()) {
            return SYSTEM_PROPERTIES_OF_TOOLS.contains(setting.words().get(1));
        }
        // For the consenso command, CONSENSO_TLS is a directory.
        String letters = setting.lettersFrom(1);
        return VARIABLES_OF_TOOLS.contains(letters)
                && !(letters.equals("tls") && Words.asSwitch(setting.text()).isPresent());
    }

    private static Resemblance underPrefix(Setting setting) {
        Optional<String> similar = PropertyNames.similar(setting.lettersFrom(1));
        if (similar.isPresent()) {
            // A script may have CONSENSO_CLUSTER_1 and CONSENSO_CLUSTER_2.
            boolean isNumbered = setting.isItem() && !PropertyNames.hasType(similar.get(), List.class);
            return new Resemblance(isNumbered ? Kind.UNKNOWN : Kind.MISSPELT, List.of(similar.get()));
        }
        String section = SWITCHES_OF_SECTIONS.get(setting.lettersFrom(1).replaceFirst("enabled$", ""));
        if (section != null) {
            return new Resemblance(Kind.SWITCH, List.of(section));
        }
        List<String> words = setting.dashedWords();
        String core = words.stream().filter(word -> !FILLERS.contains(word)).collect(Collectors.joining());
        List<String> named = PropertyNames.all().stream()
                .filter(key ->
                        Setting.letters(key.substring(key.lastIndexOf('.'))).equals(core))
                // Images and build scripts have CONSENSO_VERSION and CONSENSO_GROUP_NAME.
                .filter(key -> !key.endsWith(".version") && !key.endsWith(".group"))
                // Nor does CONSENSO_LOCATION say anything about an archive.
                .filter(key -> !key.startsWith("consenso.archive."))
                .toList();
        if (!named.isEmpty()) {
            return new Resemblance(
                    PropertyNames.hasType(named.getFirst(), boolean.class) ? Kind.SWITCH : Kind.MISPLACED, named);
        }
        return words.stream().anyMatch(WORD_FOR_MEMBERS.asMatchPredicate())
                ? new Resemblance(Kind.OF_MEMBERS, List.of("consenso.id", "consenso.members", "consenso.data"))
                : new Resemblance(Kind.UNKNOWN, List.of());
    }

    private static Optional<Resemblance> underOtherPrefix(Setting setting) {
        List<String> words = setting.words();
        String letters = setting.lettersFrom(0);
        if (letters.startsWith("logginglevel") || letters.startsWith("managementmetrics")) {
            // These end in names of packages and meters.
            return Optional.empty();
        }
        for (int i = 0; i < words.size(); i++) {
            String word = words.get(i);
            if (isNearPrefix(word)) {
                Optional<String> key = PropertyNames.similar(setting.lettersFrom(i + 1));
                return i == 0 && isNoWord(word) ? as(Kind.MISSPELT, key) : doubtful(setting, i, key);
            } else if (word.equals(PREFIX) || word.equals("consensus")) {
                Optional<String> key = PropertyNames.withLetters(setting.lettersFrom(i + 1));
                return i == 1 && FOREIGN_ROOTS.contains(words.getFirst())
                        ? as(Kind.MISPLACED, key)
                        : doubtful(setting, i, key);
            }
        }
        if (letters.startsWith(PREFIX)) {
            // Such as consenso-id, or CONSENSO_ID in a file.
            return as(Kind.MISPLACED, PropertyNames.withLetters(letters.substring(PREFIX.length())));
        }
        return as(Kind.OF_MEMBERS, PropertyNames.withLetters(letters).filter(key -> hasLostIndentation(setting, key)));
    }

    /** The prefix may be one of the application. It is the word at this position. */
    private static Optional<Resemblance> doubtful(Setting setting, int position, Optional<String> key) {
        String name = key.orElse("");
        if (position == 0 && name.matches("consenso\\.(tls\\..*|autopilot\\..*|client\\.addresses)")) {
            return as(Kind.BORROWED, key);
        }
        return as(listsMembers(setting, name) ? Kind.OF_MEMBERS : Kind.UNKNOWN, key);
    }

    /** Two letters away are many words, such as the Spanish convenio and consejo. */
    private static boolean isNoWord(String word) {
        return !word.matches("consens(i|os)")
                && (Words.distance(word, PREFIX) == 1 || Words.distance(word, "consensus") == 1);
    }

    private static boolean isNearPrefix(String word) {
        if (Math.abs(word.length() - PREFIX.length()) > 2 || WORDS_NEAR_PREFIX.contains(word)) {
            return false;
        } else if (word.contains(PREFIX)) {
            // Names such as consenso-db and consenso2 are chosen.
            return word.matches("[a-z]{9}");
        }
        return Words.distance(word, PREFIX) <= 2 || Words.distance(word, "consensus") == 1;
    }

    private static boolean listsMembers(Setting setting, String key) {
        return (key.endsWith(".members") || key.endsWith(".addresses"))
                && setting.text().contains(":");
    }

    private static boolean hasLostIndentation(Setting setting, String key) {
        return listsMembers(setting, key)
                && !setting.isShared()
                && Arrays.stream(setting.source().getPropertyNames()).anyMatch(name -> name.startsWith(PREFIX));
    }

    private static Optional<Resemblance> as(Kind kind, Optional<String> key) {
        return key.map(found -> new Resemblance(kind, List.of(found)));
    }
}
