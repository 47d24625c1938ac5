// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.playground.internal.algorithm;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.coordination.agreement.Agreement;
import io.consenso.coordination.agreement.Rounds;
import io.consenso.examples.playground.internal.run.Formula;
import io.consenso.examples.playground.internal.run.Journal;
import io.consenso.examples.playground.internal.run.ProcessContext;
import java.util.List;
import java.util.Map;

/**
 * An algorithm for agreement, adapted to {@link AgreementPlay}.
 *
 * @param <V> the type of the decision
 */
interface AgreementKind<V> {
    /** Returns the title of the picture. */
    String title();

    /** Starts a process. */
    Agreement<V> join(ProcessContext context, Rounds rounds);

    /** Returns the proposal of each process. */
    Map<PeerId, Bytes> proposals();

    /** Returns the traitors. Their decisions are not checked. */
    List<PeerId> traitors();

    /** Returns a decision as text for the user. */
    String text(V value);

    /** Returns the only valid decision of a correct process. Empty if every equal decision is valid. */
    String expected(boolean hasCrashes);

    /** Returns the expected number of messages. */
    List<Formula> formulas(Journal journal, boolean hasCrashes);
}
