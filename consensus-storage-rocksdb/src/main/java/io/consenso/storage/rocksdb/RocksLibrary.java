// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb;

import io.consenso.Internal;
import java.io.IOException;
import java.nio.file.Path;

/** Loads the native library of RocksDB for the other packages of this module. */
@Internal
public final class RocksLibrary {
    private RocksLibrary() {}

    /** Loads the library and checks its version. The directory is named in the exception. */
    public static void require(Path directory) throws IOException {
        NativeLibrary.require(directory);
    }
}
