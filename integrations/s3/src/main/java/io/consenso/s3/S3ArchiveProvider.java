// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.s3;

import io.consenso.spi.ArchiveStore;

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
        return new S3Store(S3Location.parse(location));
    }
}
