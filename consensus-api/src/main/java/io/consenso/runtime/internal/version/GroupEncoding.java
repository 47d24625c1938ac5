// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.version;

import io.consenso.Version;
import io.consenso.internal.codec.DownConversion;
import io.consenso.internal.codec.LegacyEncoding;
import io.consenso.runtime.internal.core.apply.StateAccess;
import io.consenso.runtime.internal.core.apply.StatePart;
import io.consenso.runtime.internal.core.request.LocalRequests;
import io.consenso.runtime.internal.wire.Format;
import io.consenso.runtime.proto.SnapshotHeader;
import io.consenso.spi.Entry;

/**
 * Gives the state machine and the commands of this replica the {@link LegacyEncoding} while the group may have older
 * members. A replica sends no command before it has applied the entry that opens its session, so a replay of an older log
 * converts none.
 */
public final class GroupEncoding implements StatePart {
    private final LocalRequests requests;
    private final StateAccess apply;

    public GroupEncoding(StateAccess apply, LocalRequests requests) {
        this.requests = requests;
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
        boolean isLegacy = !Format.LOSSLESS_JSON.isPartOf(group);
        apply.intercept(isLegacy ? LegacyEncoding::call : null);
        requests.sender().convertWith(isLegacy ? DownConversion::convert : null);
    }
}
