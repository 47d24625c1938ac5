// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd.store;

import com.google.protobuf.ByteString;
import io.consenso.examples.etcd.proto.Version;
import io.etcd.jetcd.api.KeyValue;

/** A key with one of its versions. */
record Row(ByteString key, Version version) {
    Place place() {
        return Place.of(Layout.bytes(key), version);
    }

    KeyValue with(ByteString value) {
        return KeyValue.newBuilder()
                .setKey(key)
                .setCreateRevision(version.getCreateRevision())
                .setModRevision(version.getRevision())
                .setVersion(version.getNumber())
                .setLease(version.getLease())
                .setValue(value)
                .build();
    }
}
