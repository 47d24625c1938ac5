// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.client;

import io.consenso.Health;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.Role;

/**
 * The state of a member, as it has reported it. {@link io.consenso.Status} describes the values.
 *
 * @param id the member
 */
public record MemberStatus(
        PeerId id,
        String engine,
        Role role,
        long epoch,
        long commitIndex,
        long appliedIndex,
        long snapshotIndex,
        Membership membership,
        Health health) {}
