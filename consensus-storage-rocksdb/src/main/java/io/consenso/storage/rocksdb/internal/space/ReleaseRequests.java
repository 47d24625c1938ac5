// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.space;

import io.consenso.ForeignText;
import io.consenso.storage.rocksdb.internal.file.Logging;
import java.io.File;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.slf4j.Logger;

/**
 * Finds the request of an operator to release the reserve. It is a file, which works for all groups of a node, and needs
 * neither a leader nor a port. Guarded by the {@link SpaceBudget}.
 */
final class ReleaseRequests {
    private static final Logger LOG = ForeignText.logger(Logging.NAME);
    private static final Pattern NAME = Pattern.compile("use[-_ ]?reserve(\\.txt)?");

    private final String name;
    private final File directory;
    private Set<String> ignored = Set.of();

    ReleaseRequests(String name, Path directory) {
        this.name = name;
        this.directory = directory.toFile();
    }

    /** Deletes the request, and returns whether there was one. Warns once of each file that only resembles it. */
    boolean take() {
        boolean isRequested = false;
        Set<String> similar = new TreeSet<>();
        for (String file : Objects.requireNonNullElse(directory.list(), new String[0])) {
            String lower = file.toLowerCase(Locale.ROOT);
            if (NAME.matcher(lower).matches() && new File(directory, file).delete()) {
                isRequested = true;
            } else if (lower.contains("reserv") && similar.add(file) && !ignored.contains(file)) {
                LOG.warn("{} ignores {}. To release the reserve, create an empty file named USE-RESERVE", name, file);
            }
        }
        ignored = similar;
        return isRequested;
    }
}
