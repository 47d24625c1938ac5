// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.disk;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Passes the {@link ReservedRows} from the database that opens the live directory of a state to its replica. A feature
 * would not pass every wrapper of the state, and members with and without such a wrapper could then not share snapshots.
 */
public final class RowOffers {
    private static final Map<Path, Optional<ReservedRows>> AWAITED = new ConcurrentHashMap<>();

    private RowOffers() {}

    /** Opens a state. */
    public interface Opening {
        void run() throws IOException;
    }

    /** Returns the rows that were last offered for exactly this directory while the state opened. */
    public static Optional<ReservedRows> during(Path live, Opening opening) throws IOException {
        Path key = keyOf(live);
        boolean isOutermost = Objects.isNull(AWAITED.putIfAbsent(key, Optional.empty()));
        try {
            opening.run();
            return AWAITED.getOrDefault(key, Optional.empty());
        } finally {
            if (isOutermost) {
                AWAITED.remove(key);
            }
        }
    }

    /** Offers the rows of the database in this directory. Does nothing unless a replica is opening that. */
    public static void offer(Path live, ReservedRows rows) {
        AWAITED.replace(keyOf(live), Optional.of(rows));
    }

    private static Path keyOf(Path live) {
        return live.toAbsolutePath().normalize();
    }
}
