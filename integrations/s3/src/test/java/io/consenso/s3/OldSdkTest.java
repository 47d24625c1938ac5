// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.s3;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.spi.ArchiveStore;
import java.net.URL;
import java.net.URLClassLoader;
import org.junit.jupiter.api.Test;

class OldSdkTest {
    @Test
    void openingNamesTheSdkThatIsNeeded() throws Exception {
        URL[] module = {
            S3ArchiveProvider.class.getProtectionDomain().getCodeSource().getLocation()
        };
        try (URLClassLoader oldSdk = new URLClassLoader(module, getClass().getClassLoader()) {
            @Override
            protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
                if (name.endsWith(".RequestChecksumCalculation")) {
                    throw new ClassNotFoundException(name);
                }
                return name.startsWith("io.consenso.s3.") ? findClass(name) : super.loadClass(name, resolve);
            }
        }) {
            ArchiveStore.Provider provider = oldSdk.loadClass(S3ArchiveProvider.class.getName())
                    .asSubclass(ArchiveStore.Provider.class)
                    .getConstructor()
                    .newInstance();
            assertThatThrownBy(() -> provider.open("s3://bucket?region=us-east-1&endpoint=http://127.0.0.1"))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("AWS SDK 2.30 or newer");
        }
    }
}
