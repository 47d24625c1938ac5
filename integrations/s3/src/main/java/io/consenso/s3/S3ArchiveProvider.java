// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.s3;

import io.consenso.spi.ArchiveStore;
import java.util.Objects;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;

/**
 * Opens locations such as {@code s3://bucket/prefix?region=eu-west-1}, with the default credentials of the AWS SDK. The
 * other parameters are {@code endpoint}, {@code path-style} and {@code timeout}. Consenso finds this class with {@link
 * java.util.ServiceLoader}.
 */
public final class S3ArchiveProvider implements ArchiveStore.Provider {
    @Override
    public String scheme() {
        return "s3";
    }

    @Override
    public ArchiveStore open(String location) {
        requireSdk();
        return new S3Store(S3Location.parse(location));
    }

    /** The BOM of an application can select an older SDK. This looks for the newest class that the store needs. */
    private static void requireSdk() {
        try {
            Objects.requireNonNull(RequestChecksumCalculation.WHEN_REQUIRED);
        } catch (NoClassDefFoundError e) {
            throw new IllegalArgumentException(
                    "an archive in S3 needs the AWS SDK 2.30 or newer, but that of this application is older or missing; "
                            + "import a newer software.amazon.awssdk:bom before your other BOMs",
                    e);
        }
    }
}
