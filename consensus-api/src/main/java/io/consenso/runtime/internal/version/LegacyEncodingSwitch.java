// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.version;

import io.consenso.Version;
import io.consenso.internal.codec.LegacyEncoding;
import io.consenso.runtime.internal.core.apply.StateAccess;
import io.consenso.runtime.internal.core.apply.StatePart;
import io.consenso.runtime.internal.wire.LegacyRule;
import io.consenso.runtime.proto.SnapshotHeader;
import io.consenso.spi.Entry;

/** Runs the state machine with the {@link LegacyEncoding} while the replica replays a log that was written with it. */
public final class LegacyEncodingSwitch implements StatePart {

    private final StateAccess apply;

    public LegacyEncodingSwitch(StateAccess apply) {

        this.apply = apply;
        select(Version.FIRST);
    }

    @Override
    public void onVersion(Entry entry, Version before, Version raised) {
        select(raised);
    }

    @Override
    public void restore(SnapshotHeader header, Version group, long index) {
        select(group);
    }

    private void select(Version group) {
        apply.intercept(LegacyRule.LOSSY_JSON.appliesTo(group) ? LegacyEncoding::call : null);
    }
}
