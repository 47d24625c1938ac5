// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Codecs for JSON with Jackson 3. */
@SuppressWarnings("module") // the digit is a part of the library's name
module io.consenso.jackson3 {
    requires transitive io.consenso.api;
    requires transitive tools.jackson.databind;
    requires static org.jspecify;

    exports io.consenso.jackson3;
}
