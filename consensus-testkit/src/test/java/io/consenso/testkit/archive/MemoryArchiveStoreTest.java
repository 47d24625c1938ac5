// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.archive;

import io.consenso.spi.ArchiveStore;

class MemoryArchiveStoreTest extends ArchiveStoreContract {
    @Override
    protected ArchiveStore newStore() {
        return new MemoryArchiveStore();
    }
}
