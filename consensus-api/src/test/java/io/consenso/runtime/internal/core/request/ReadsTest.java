// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.internal.calls.Origin;
import io.consenso.internal.query.QueryBudget;
import io.consenso.runtime.internal.core.request.LocalRequests.Wake;
import io.consenso.runtime.internal.node.Callbacks;
import io.consenso.spi.Host;
import io.consenso.spi.MemoryBudget;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class ReadsTest {
    private static final long SECOND = 1_000_000_000;

    @Test
    void aLateQueryThatIsCancelledDuringARunDoesNotHideTheNextOne() {
        Callbacks callbacks = new Callbacks("test", Host.system(), List.of());
        callbacks.close();
        Reads reads = new Reads(10, MemoryBudget.of(1L << 30), callbacks.blocked());
        ReadRequests requests = new ReadRequests(reads, callbacks);

        // The query arrives after the run has taken the new ones.
        requests.take();
        Read late = read(0);
        assertThat(reads.add(late, false)).isEqualTo(Wake.NOW);
        late.future().cancel(false);
        requests.expire(SECOND, Optional.empty());
        requests.isIdle();

        // The run for which it has woken the loop.
        requests.take();
        requests.expire(2 * SECOND, Optional.empty());
        assertThat(requests.isIdle()).isTrue();

        assertThat(reads.add(read(10 * SECOND), false)).isEqualTo(Wake.NOW);
        assertThat(reads.count()).isEqualTo(1);
    }

    private static Read read(long deadlineNanos) {
        return new Read(
                Bytes.EMPTY,
                false,
                null,
                new CompletableFuture<>(),
                Origin.APPLICATION,
                deadlineNanos,
                new QueryBudget(0));
    }
}
