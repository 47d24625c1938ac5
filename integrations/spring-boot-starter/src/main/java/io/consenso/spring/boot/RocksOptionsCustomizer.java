// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot;

import io.consenso.storage.rocksdb.RocksOptions;

/** A bean that changes the options of a member's storage. Several apply in their order. */
@FunctionalInterface
public interface RocksOptionsCustomizer {
    /** Changes the options, which already have the values of the properties. */
    void customize(RocksOptions.Builder options);
}
