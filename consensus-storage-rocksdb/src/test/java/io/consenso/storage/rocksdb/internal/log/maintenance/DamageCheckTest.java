// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.storage.rocksdb.internal.log.group.Group;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class DamageCheckTest {
    private final CountDownLatch attempts = new CountDownLatch(2);

    @Test
    void continuesIfThereIsNoMemoryEvenForTheWarning() throws InterruptedException {
        try (DamageCheck check = new DamageCheck(
                Path.of("storage"), 1, null, null, null, new WithoutMemory(), Duration.ZERO, "consenso-check-a")) {
            check.start();
            assertThat(attempts.await(30, TimeUnit.SECONDS)).isTrue();
        }
    }

    private final class WithoutMemory implements DamageCheck.Groups {
        @Override
        public Collection<Group> all() {
            attempts.countDown();
            throw new IndescribableError();
        }

        @Override
        public void askForSnapshot(String group) {}

        @Override
        public void checkpoint() {}
    }

    private static final class IndescribableError extends OutOfMemoryError {
        private static final long serialVersionUID = 1;

        @Override
        public String getMessage() {
            throw new OutOfMemoryError("thrown by the test");
        }
    }
}
