// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.playground.internal.run;

import io.consenso.PeerId;
import io.consenso.coordination.Member;
import io.consenso.spi.Storage;
import java.util.function.Supplier;

/**
 * What a process of a play can use.
 *
 * @param member its membership in the group
 * @param journal records the steps of the process
 * @param timing the delays of the run
 * @param storage opens the disk of the process; call it at most once after each start
 */
public record ProcessContext(Member member, Journal journal, Timing timing, Supplier<Storage> storage) {
    public PeerId self() {
        return member.self();
    }

    /** Adds a line to the journal. */
    public void note(String text) {
        journal.note(self(), text);
    }
}
