// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.partitions.internal.base;

import io.consenso.partitions.proto.Picture;

/** Counts the missing copies in a placement, for the API and the command line. Silent and failed holders count. */
public final class Pictures {
    /** A directory of this size survives the loss of a disk. */
    private static final int DIRECTORY_COPIES = 3;

    private Pictures() {}

    public static int missingCopies(Picture picture, int partition) {
        boolean isDirectory = partition == Names.DIRECTORY;
        Picture.PlacedPartition placed = isDirectory ? picture.getDirectory() : picture.getPartitions(partition);
        long wanted = isDirectory ? directoryCopies(picture) : picture.getCopies();
        long answering = placed.getHoldersList().stream()
                .filter(node -> !picture.getNodes(node).getSilent())
                .count();
        return (int) Math.max(0, wanted - answering + placed.getFailedCopies());
    }

    /** Without a plan, the target is only the present list. */
    private static long directoryCopies(Picture picture) {
        long nodes = picture.getNodesList().stream()
                .filter(node -> node.getEntry().getWanted())
                .count();
        return Math.max(picture.getDirectory().getTargetCount(), Math.min(DIRECTORY_COPIES, nodes));
    }
}
