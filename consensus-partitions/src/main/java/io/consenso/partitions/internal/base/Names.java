// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.partitions.internal.base;

import io.consenso.ForeignText;
import io.consenso.spi.Transport;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Derives the names of groups and channels from that of a set of partitions. A dot occurs in no name of a set. */
public record Names(String set) {
    /** The number under which the directory is handled like a partition. */
    public static final int DIRECTORY = -1;

    private static final Pattern FORM = Pattern.compile("[A-Za-z0-9][A-Za-z0-9_-]{0,63}");
    private static final Pattern PARTITION = Pattern.compile("([^.]+)\\.(0|[1-9][0-9]{0,4})-of-([1-9][0-9]{0,4})");

    /** What the name of a stored group says. */
    public record Stored(int partition, int count) {}

    /** Throws {@link IllegalArgumentException} unless the name is safe in paths, commands and metrics. */
    public Names {
        if (!isValid(set)) {
            throw new IllegalArgumentException(
                    "the name of partitions must have 1 to 64 ASCII letters, digits, '_' or '-', and"
                            + " begin with a letter or digit, but is " + ForeignText.quoted(set));
        }
    }

    public static boolean isValid(String set) {
        return FORM.matcher(set).matches();
    }

    /** Returns the set that would have a group or a record of this name. */
    public static Optional<Names> ownerOf(String group) {
        return Optional.of(group.substring(0, Math.max(0, group.indexOf('.'))))
                .filter(Names::isValid)
                .map(Names::new)
                .filter(names -> group.equals(names.directory())
                        || group.equals(names.nodeRecord())
                        || names.parse(group).isPresent());
    }

    /** The name contains the count, so data of another division is never mistaken for this one, even in a backup. */
    public String group(int partition, int count) {
        return partition == DIRECTORY ? directory() : set + "." + partition + "-of-" + count;
    }

    public String directory() {
        return set + ".directory";
    }

    public String nodeRecord() {
        return set + ".node";
    }

    /** Returns the partition of this set that has this group. */
    public Optional<Stored> parse(String group) {
        Matcher name = PARTITION.matcher(group);
        return name.matches() && name.group(1).equals(set)
                ? Optional.of(new Stored(Integer.parseInt(name.group(2)), Integer.parseInt(name.group(3))))
                : Optional.empty();
    }

    /** Returns the channel of all frames of nodes. No group has such a name, and no client can send on it. */
    public String fromNodes() {
        return Transport.TO_CLIENT + Transport.FROM_CLIENT + "partitions/" + set;
    }

    public String fromClients() {
        return Transport.FROM_CLIENT + Transport.FROM_CLIENT + "partitions/" + set;
    }

    public static String describe(int partition) {
        return partition == DIRECTORY ? "the directory" : "partition " + partition;
    }
}
