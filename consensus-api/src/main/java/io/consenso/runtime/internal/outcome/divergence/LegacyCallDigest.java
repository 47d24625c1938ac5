// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.outcome.divergence;

import io.consenso.Bytes;
import io.consenso.engine.InvariantViolation;
import io.consenso.runtime.internal.core.request.Reply;
import org.jspecify.annotations.Nullable;

/** Digests each effect when it is made, as groups with version 3 of the library do. Their order therefore counts. */
final class LegacyCallDigest implements CallDigest {
    private final RunningDigest digest;
    private long before;

    LegacyCallDigest(RunningDigest digest) {
        this.digest = digest;
    }

    @Override
    public void begin() {
        before = digest.mark();
    }

    @Override
    public void event(Bytes event) {
        digest.add(event);
    }

    @Override
    public void timerSet(String name, long atMillis, Bytes command) {
        digest.add(name.hashCode());
        digest.add(atMillis);
        digest.add(command);
    }

    @Override
    public void leaseSet(String name, long leaseMillis, Bytes command) {
        throw new InvariantViolation("a lease timer below version 4 of the library");
    }

    @Override
    public void timerCancelled(String name, boolean wasSet) {
        digest.add(name.hashCode());
    }

    @Override
    public void row(String table, Bytes key, @Nullable Bytes value) {
        digest.add(Bytes.ofUtf8((value == null ? "-" : "+") + table));
        digest.add(key);
        if (value != null) {
            digest.add(value);
        }
    }

    @Override
    public void change(Bytes change) {
        digest.add(change);
    }

    @Override
    public void discard() {
        digest.reset(before);
    }

    @Override
    public void end(Bytes command, Reply reply) {
        if (reply.isRejection()) {
            digest.add(-1);
        } else {
            digest.add(reply.bytes());
        }
    }

    @Override
    public void end(String method) {}

    @Override
    public void fail(String method, Exception thrown) {}
}
