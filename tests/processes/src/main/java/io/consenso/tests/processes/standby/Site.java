// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.standby;

import java.util.List;

/** The two sites, each with three nodes. */
public enum Site {
    EAST,
    WEST;

    public List<String> ids() {
        return this == EAST ? List.of("a", "b", "c") : List.of("d", "e", "f");
    }

    Site other() {
        return this == EAST ? WEST : EAST;
    }

    static Site of(String id) {
        return EAST.ids().contains(id) ? EAST : WEST;
    }
}
