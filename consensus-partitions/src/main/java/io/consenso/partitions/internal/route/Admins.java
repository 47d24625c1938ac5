// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.partitions.internal.route;

import io.consenso.client.Admin;

/** Lets the command line administer the groups that a router finds. */
public final class Admins {
    private Admins() {}

    /** The router must know the number of partitions, unless this is the directory. */
    public static Admin of(Router router, int partition) {
        return router.client(partition).admin();
    }
}
