// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.history.store;

import io.consenso.ForeignText;
import io.consenso.GroupIdentity;
import io.consenso.PathText;
import io.consenso.spi.ArchiveStore;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.stream.Collectors;

/** The groups and histories in a store; see docs/internals/archive-format.md. Thread-safe. Never closes the store. */
public final class Archive {
    private static final int NAMES_SHOWN_MAX = 10;

    private final Folder registry;

    /** Does not use the store yet. */
    public Archive(ArchiveStore store) {
        registry = new Folder(store, "histories/");
    }

    /** Returns whether an argument names an archive, rather than a backup file or a data directory. */
    public static boolean isArchive(String location) {
        return location.strip().matches("(?is)(file:|s3:|[a-z][a-z0-9+.-]+:/).*")
                || Files.isDirectory(PathText.parse(location).resolve("histories"));
    }

    /** Returns the sorted names of the groups. Throws if there is none, because the location is then probably wrong. */
    public List<String> groups() throws IOException {
        Set<String> groups = new TreeSet<>();
        for (Matcher name : registry.list(Registration.NAME, "").all()) {
            Optional<String> group = Registration.unescape(name.group(1));
            groups.add(
                    group.isPresent()
                            ? group.get()
                            : registry.get(name.group(), Registration::read).group());
        }
        if (groups.isEmpty()) {
            throw new IOException("there is no archive at " + registry.store() + "; check the location");
        }
        return List.copyOf(groups);
    }

    /** Returns the histories of all groups that have had this name, in no particular order. */
    public List<ArchivedHistory> histories(String group) throws IOException {
        Folder ofGroup = new Folder(registry.store(), registry.prefix() + Registration.escape(group));
        return ofGroup.list(Registration.NAME, "").all().stream()
                .filter(name -> name.group(1).isEmpty())
                .map(name -> history(
                        group,
                        new GroupIdentity(
                                Long.parseUnsignedLong(name.group(2), 16), Long.parseUnsignedLong(name.group(3), 16))))
                .toList();
    }

    /** Returns a reader without using the store. A history that was never archived appears empty. */
    public ArchivedHistory history(String group, GroupIdentity identity) {
        return new ArchivedHistory(registry, group, identity);
    }

    /**
     * Returns the history that the user has chosen, or else the one that the group had at this moment. If that is in doubt,
     * throws with a list of the histories.
     *
     * @param choice the id of a history, with or without that of the group; several of them with commas, for partitions; or
     *     a time at which the group had the history
     */
    public ArchivedHistory history(String group, Optional<String> choice, Moment moment) throws IOException {
        return history(group, choice, moment, List.of());
    }

    /** Returns the history of one of these partitions. If it is in doubt, the error has choices that work for all of them. */
    public ArchivedHistory history(String group, Optional<String> choice, Moment moment, List<String> partitions)
            throws IOException {
        List<ArchivedHistory> histories = histories(group);
        if (histories.isEmpty()) {
            List<String> groups = groups();
            throw new IOException("the archive has no group " + ForeignText.quoted(group) + ", but has "
                    + groups.stream()
                            .limit(NAMES_SHOWN_MAX)
                            .map(ForeignText::quoted)
                            .collect(Collectors.joining(", "))
                    + (groups.size() > NAMES_SHOWN_MAX ? " and more" : ""));
        }
        return HistoryChoice.choose(this, histories, choice, moment, partitions);
    }

    /**
     * Registers a history, and returns its writer.
     *
     * @param beganMillis the time of the restore or recovery that began the history, or else the present time. The value of
     *     the first call stays
     */
    public HistoryWriter writer(String group, GroupIdentity identity, long beganMillis, Duration retention)
            throws IOException {
        ArchivedHistory history = history(group, identity);
        Optional<Registration> stored = history.registration();
        Registration wanted = new Registration(
                group, stored.map(Registration::beganMillis).orElse(beganMillis), retention.toMillis());
        if (!stored.equals(Optional.of(wanted))) {
            registry.put(history.name, wanted::writeTo);
        }
        return new HistoryWriter(this, history, wanted);
    }
}
