// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.archive;

import io.consenso.spi.ArchiveStore;
import io.consenso.tests.fixtures.ArchiveStoreContract;
import io.consenso.tests.fixtures.MemoryArchiveStore;

class MemoryArchiveStoreTest extends ArchiveStoreContract {
    @Override
    protected ArchiveStore newStore() {
        return new MemoryArchiveStore();
    }
}
