// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.bootstrap;

import io.consenso.PeerId;
import io.consenso.runtime.internal.core.log.StoredState;
import java.time.Duration;

/**
 * Tells a new group from one whose data this founder has lost. The storage is empty in both cases, so only the peers
 * know the difference. Loop lane only, unless stated otherwise.
 */
final class FoundingWatch {
    /** How long the members of an existing group get to answer. */
    private static final long ANSWER_NANOS = Duration.ofSeconds(2).toNanos();

    private final PeerId self;
    private final StoredState stored;
    private final long startNanos;
    private boolean mayBeNew;
    private volatile boolean awaitsFounding;

    FoundingWatch(PeerId self, StoredState stored, boolean isFounder, long nowNanos) {
        this.self = self;
        this.stored = stored;
        startNanos = nowNanos;
        mayBeNew = isFounder
                && stored.engine().isEmpty()
                && (!stored.record().isBound() || stored.record().idOf(self) == stored.storageId());
    }

    /** Any thread. */
    boolean awaitsFounding() {
        return awaitsFounding;
    }

    /** The repeated hellos of a founder cause the polls, so this needs no timer. */
    void afterPoll(long nowNanos) {
        if (mayBeNew && !stored.isMember() && nowNanos - startNanos >= ANSWER_NANOS) {
            awaitsFounding = true;
        }
    }

    void onHello(Hello hello) {
        if (mayBeNew
                && (hello.isOfMember() || hello.record().isBound())
                && hello.record().idOf(self) != stored.storageId()) {
            end();
        }
    }

    /** Call it when the group has a leader, or turns out to exist without this storage. */
    void end() {
        mayBeNew = false;
        awaitsFounding = false;
    }
}
