// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.outcome.divergence;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.runtime.internal.core.request.Reply;
import org.jspecify.annotations.Nullable;

/** Sees what the calls of the state machine cause, and what the seals say about it. Apply lane only. */
public interface OutcomeObserver {
    /** Returns what gets the effects from now on. It must pass them on to this digest. */
    CallDigest around(CallDigest digest);

    /** Ends a command. */
    void onReply(Command command, Reply reply);

    /** Reports that a seal confirms the outcomes up to this entry. */
    void onMatch(long index);

    /** Reports the first seal that differs, with the command if that is known. Later seals are not reported. */
    void onMismatch(Mismatch found, @Nullable Bytes command);

    /** Shows bytes as a mismatch does: as text if they are text, and shortened. */
    static String show(Bytes bytes) {
        return DifferenceText.show(bytes);
    }

    /** Shows the key of a row as a mismatch does. */
    static String showKey(Bytes key) {
        return DifferenceText.showKey(key);
    }
}
