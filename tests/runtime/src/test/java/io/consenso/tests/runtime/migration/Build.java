// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.migration;

import java.util.Set;

/**
 * A build of an application that keeps jobs. The command {@code 7=text} stores one, and {@code 7=} removes it. A query
 * returns the version and all jobs. Each migration appends its version to each job, and later commands do the same.
 *
 * @param migrations the versions that have one
 * @param beforeRow runs before a row is converted
 * @param onVersion runs in {@code versionRaised}
 */
record Build(Set<Integer> migrations, Runnable beforeRow, Runnable onVersion) {
    String convert(String job, int version) {
        beforeRow.run();
        return job + "/" + version;
    }

    /** Returns a job as a group with this version stores it. */
    String stored(String text, int version) {
        var job = new StringBuilder(text);
        migrations.stream()
                .filter(to -> to <= version)
                .sorted()
                .forEach(to -> job.append('/').append(to));
        return job.toString();
    }
}
