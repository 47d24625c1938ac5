// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Codecs for JSON with Jackson 2. */
@SuppressWarnings("module") // the digit is a part of the library's name
module io.consenso.jackson2 {
    requires transitive io.consenso.api;
    requires transitive com.fasterxml.jackson.databind;
    requires com.fasterxml.jackson.datatype.jdk8;
    requires static org.jspecify;

    exports io.consenso.jackson2;
}
