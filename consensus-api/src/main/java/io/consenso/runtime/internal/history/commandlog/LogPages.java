// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.history.commandlog;

import com.google.protobuf.ByteString;
import io.consenso.ConsensusException;
import io.consenso.runtime.proto.LogPage;
import io.consenso.spi.Entry;
import java.util.List;

/** Converts entries to pages. */
final class LogPages {
    private LogPages() {}

    /** Returns a page with copies of the first entries, at least one. It ends before a missing entry. */
    static LogPage.Builder of(List<Entry> entries, long bytesMax) {
        LogPage.Builder page = LogPage.newBuilder()
                .setFirstIndex(entries.isEmpty() ? 0 : entries.getFirst().index());
        long bytes = 0;
        for (Entry entry : entries) {
            if (bytes >= bytesMax || entry.index() != page.getFirstIndex() + page.getPayloadsCount()) {
                break;
            } else if (entry.kind() == Entry.Kind.OMITTED) {
                throw new ConsensusException.NotSupported("a witness stores no commands; use another member");
            }
            bytes += entry.size();
            page.addPayloads(
                    entry.kind() == Entry.Kind.COMMANDS
                            ? ByteString.copyFrom(entry.payload().asByteBuffer())
                            : ByteString.EMPTY);
        }
        return page;
    }
}
