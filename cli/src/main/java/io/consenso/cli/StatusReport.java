// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import java.util.List;

/** What {@code status} shows of a group or of all partitions of a name. Its fields are printed as JSON. */
interface StatusReport {
    /** Returns the first line among other reports. */
    String title();

    List<String> lines();

    int exitCode();
}
