// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.wire;

/** The problems in the reply to a check that programs recognize. Released builds send these texts, so never change one. */
public final class CheckProblems {
    /** The member has skipped the check. A later one can succeed. */
    public static final String WRITING_SNAPSHOT = "it was writing a snapshot; try again";

    private CheckProblems() {}
}
