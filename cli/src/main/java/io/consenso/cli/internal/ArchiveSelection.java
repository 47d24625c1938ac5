// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli.internal;

import io.consenso.ForeignText;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The groups of an archive that a restore reads, and the names that they get.
 *
 * @param source the name of the group or of the partitions in the archive
 * @param count the number of all partitions; 0 for a group that is none
 * @param numbers the selected partitions; only 0 for a group that is none
 */
public record ArchiveSelection(String source, String target, int count, BitSet numbers) {
    /**
     * Interprets the options of the command.
     *
     * @param mayRename whether the group comes from the command line, and not from the environment
     */
    public static ArchiveSelection of(
            List<String> archived, @Nullable String from, @Nullable String group, boolean mayRename) {
        Map<String, ArchiveSelection> choices = choices(archived);
        String name = from != null ? from : group;
        Optional<ArchiveSelection> named = Optional.ofNullable(name)
                .map(given ->
                        choices.containsKey(given) || !archived.contains(given) ? choices.get(given) : one(given));
        boolean isObvious = from == null && choices.size() == 1 && (group == null || mayRename);
        ArchiveSelection chosen = named.or(
                        () -> choices.values().stream().filter(_ -> isObvious).findFirst())
                .orElseThrow(() -> new IllegalArgumentException("the archive has " + choices.keySet()
                        + (name == null ? "" : ", but not " + ForeignText.quoted(name)) + "; choose with --from"));
        return group != null && mayRename ? chosen.renamed(group) : chosen;
    }

    /** Partitions that were founded again with another count get that count into their name. */
    private static Map<String, ArchiveSelection> choices(List<String> archived) {
        List<ArchiveSelection> all = archived.stream()
                .filter(group -> PartitionName.parse(group)
                        .filter(PartitionName::isDirectory)
                        .isEmpty())
                .map(ArchiveSelection::one)
                .map(one -> one.count == 0 ? one : one.with(one.source, Ranges.all(one.count)))
                .distinct()
                .toList();
        Map<String, ArchiveSelection> choices = new TreeMap<>();
        for (ArchiveSelection each : all) {
            boolean isUnique = all.stream()
                            .filter(other -> other.source.equals(each.source))
                            .count()
                    == 1;
            choices.put(isUnique || each.count == 0 ? each.source : each.source + ".all-of-" + each.count, each);
        }
        return choices;
    }

    private static ArchiveSelection one(String group) {
        PartitionName name = PartitionName.parse(group).orElse(new PartitionName(group, 0, 0));
        if (name.isDirectory()) {
            throw new IllegalArgumentException("to restore the directory of partitions, leave out the archive");
        }
        BitSet numbers = new BitSet();
        numbers.set(name.number());
        return new ArchiveSelection(name.set(), name.set(), name.count(), numbers);
    }

    private ArchiveSelection with(String name, BitSet selected) {
        return new ArchiveSelection(source, name, count, selected);
    }

    private ArchiveSelection renamed(String group) {
        ArchiveSelection wanted = one(group);
        if (wanted.count == 0 && (count == 0 || PartitionName.isNameOfSet(group))) {
            return with(group, numbers);
        } else if (wanted.count == count && numbers.intersects(wanted.numbers)) {
            return with(wanted.target, wanted.numbers);
        }
        throw new IllegalArgumentException(ForeignText.quoted(sourceOf(numbers.nextSetBit(0)))
                + " cannot be restored as " + ForeignText.quoted(group) + ", which would have other keys");
    }

    /** Returns a selection of only these partitions, such as {@code 0-21,40}. */
    public ArchiveSelection only(String ranges) {
        if (numbers.cardinality() != count) {
            throw new IllegalArgumentException("--only needs the name of all partitions");
        }
        return with(target, Ranges.parse(ranges, count));
    }

    String sourceOf(int number) {
        return count == 0 ? source : new PartitionName(source, number, count).group();
    }

    String targetOf(int number) {
        return count == 0 ? target : new PartitionName(target, number, count).group();
    }

    /** Returns the partitions that are not selected. */
    public BitSet others() {
        return IntStream.range(0, count)
                .filter(number -> !numbers.get(number))
                .collect(BitSet::new, BitSet::set, BitSet::or);
    }
}
