// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Codecs for messages of Protocol Buffers. */
@SuppressWarnings("requires-transitive-automatic") // Protocol Buffers has a stable name, but no descriptor
module io.consenso.protobuf {
    requires transitive io.consenso.api;
    requires transitive com.google.protobuf;
    requires static org.jspecify;

    exports io.consenso.protobuf;
}
