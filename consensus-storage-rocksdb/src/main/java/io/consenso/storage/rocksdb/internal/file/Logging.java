// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.file;

/** Names the logger of all parts of the storage. Users configure it under the name of the public class. */
public final class Logging {
    public static final String NAME = "io.consenso.storage.rocksdb.RocksStorage";

    /** The name of the logger of the state machines. */
    public static final String STATE_NAME = "io.consenso.storage.rocksdb.state.RocksStateMachine";

    private Logging() {}
}
