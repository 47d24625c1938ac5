// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** The pods of a StatefulSet as the wanted members of a group. */
module io.consenso.kubernetes {
    requires transitive io.consenso.api;
    requires static org.jspecify;

    exports io.consenso.kubernetes;

    provides io.consenso.autopilot.WantedMembersProvider with
            io.consenso.kubernetes.internal.StatefulSetProvider;
}
