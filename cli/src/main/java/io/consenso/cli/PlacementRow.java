// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import io.consenso.cli.internal.PartitionName;
import io.consenso.partitions.internal.base.Pictures;
import io.consenso.partitions.proto.Picture;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/** What the directory knows about the copies of a partition, or about its own as the partition -1. */
record PlacementRow(int partition, long sizeBytes, int missingCopies) {
    private static final List<String> UNITS = List.of("KiB", "MiB", "GiB", "TiB", "PiB", "EiB");

    static List<PlacementRow> allIn(Picture picture) {
        return IntStream.range(picture.hasDirectory() ? PartitionName.DIRECTORY : 0, picture.getPartitionsCount())
                .mapToObj(number -> new PlacementRow(
                        number,
                        (number < 0 ? picture.getDirectory() : picture.getPartitions(number)).getSizeBytes(),
                        Pictures.missingCopies(picture, number)))
                .toList();
    }

    /** Returns lines about the sizes and the missing copies. */
    static List<String> lines(List<PlacementRow> rows) {
        List<String> lines = new ArrayList<>();
        List<PlacementRow> sized = rows.stream()
                .filter(row -> row.partition >= 0 && row.sizeBytes > 0)
                .toList();
        sized.stream()
                .max(Comparator.comparingLong(PlacementRow::sizeBytes))
                .ifPresent(largest -> lines.add("Size of the state: "
                        + size(sized.stream().mapToLong(PlacementRow::sizeBytes).sum()) + "; the largest partition is "
                        + largest.partition + ", with " + size(largest.sizeBytes)));
        Findings missing = new Findings();
        rows.stream().filter(row -> row.missingCopies > 0).forEach(row -> {
            String sentence = "missing copies: " + row.missingCopies;
            if (row.partition < 0) {
                lines.add("Directory: " + sentence);
            } else {
                missing.add(row.partition, sentence);
            }
        });
        lines.addAll(missing.lines());
        return lines;
    }

    static String size(long bytes) {
        int power = (63 - Long.numberOfLeadingZeros(bytes)) / 10;
        return power == 0
                ? bytes + " B"
                : String.format(Locale.ROOT, "%.1f %s", bytes / Math.pow(1024, power), UNITS.get(power - 1));
    }
}
