// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.runtime.internal.history.commandlog.CommandReader;
import io.consenso.runtime.internal.history.commandlog.LogNotices;
import io.consenso.runtime.internal.history.commandlog.LogSource;
import io.consenso.runtime.internal.history.store.Moment;
import java.io.IOException;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ArchivedCommandsTest extends ArchiveFixture implements LogNotices {
    @Test
    void sinceLatestReadsNoLogUntilItGrows() throws IOException {
        append(1, 10);
        LogSource source = LogSource.archived(archive, "kv", Optional.empty(), Moment.LATEST, 1 << 20);
        CommandReader reader = new CommandReader(source, Moment.LATEST, Moment.LATEST, this);
        assertThat(callsToRead(reader)).isZero();
        append(11, 11);
        assertThat(callsToRead(reader)).isPositive();
    }

    private long callsToRead(CommandReader reader) throws IOException {
        reader.findEnd();
        long before = store.calls();
        assertThat(reader.next()).isNull();
        return store.calls() - before;
    }

    @Override
    public void note(String text) {
        throw new AssertionError(text);
    }

    @Override
    public void incomplete(String text) {
        throw new AssertionError(text);
    }
}
