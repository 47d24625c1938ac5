// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Decides who belongs to a group: formation, storage ids, changes of the members, and their common version.
 *
 * <p>The founders agree on a founding record. Each founder sends {@code HELLO} to the others, with the voters and the
 * settings that must be equal.
 *
 * <p>A member tells the record to any peer that asks. Members with different records belong to different groups.
 *
 * <p>A peer with other voters or settings answers {@code CONFIG_MISMATCH}. If that peer is a member, the new replica
 * halts. If both are new, both wait for the operator.
 *
 * <p>A group can outgrow its founders. So an empty founder first asks the other processes that it knows ({@code
 * FoundingInquiry}), and one that has founded a second group stops when it meets the real one ({@code SecondGroupGuard}).
 *
 * <p>The record leaves out the names in {@code formWithout} if all other founders have the same set. When such a peer
 * appears later, the leader invites it and logs its id in one entry ({@code StorageNaming}).
 */
@NullMarked
package io.consenso.runtime.internal.bootstrap;

import org.jspecify.annotations.NullMarked;
