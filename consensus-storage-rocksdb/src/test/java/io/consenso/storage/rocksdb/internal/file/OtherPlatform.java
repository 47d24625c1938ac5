// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.file;

import org.junit.jupiter.api.function.Executable;

/** Lets the tests of other packages use the calls of another platform. */
public final class OtherPlatform {
    private OtherPlatform() {}

    public static void run(Platform platform, Executable test) throws Throwable {
        Platform real = Platform.use(platform);
        try {
            test.execute();
        } finally {
            Platform.use(real);
        }
    }
}
