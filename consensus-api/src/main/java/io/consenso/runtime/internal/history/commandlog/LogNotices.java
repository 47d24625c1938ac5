// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.history.commandlog;

/** Receives what a reader must know about a log, apart from its commands. */
public interface LogNotices {
    /** Reports something ordinary, such as the beginning of the log. */
    void note(String text);

    /** Reports that wanted commands may be missing. */
    void incomplete(String text);
}
