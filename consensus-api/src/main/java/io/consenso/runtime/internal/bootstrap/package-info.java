// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Takes a replica into its group, as a founder or by invitation.
 *
 * <p>For example, A, B and C start as founders, with empty storages whose random ids are 11, 22 and 33.
 *
 * <ol>
 *   <li>Each founder sends {@code HELLO} to the others, with its storage id, the voters and the settings that must be
 *       equal. {@code Handshakes} writes these frames, and {@code JoinHandshake} repeats them.
 *   <li>A is the first founder by name. When B and C have answered, it proposes the <em>founding record</em>
 *       A=11, B=22, C=33. It stores the record, and is then <em>bound</em> to it ({@code Founding}).
 *   <li>B and C find the record in an answer of A, and bind themselves too. Each answer is sent only after the write,
 *       so a crash cannot take it back.
 *   <li>A founder that sees all three bound to the record knows that it is <em>agreed</em>. It enters the group
 *       ({@code GroupFormation}), and {@code Bootstrap} starts its engine.
 *   <li>Later, C loses its disk and starts with the storage 44. It has forgotten its votes and entries, so it must not
 *       count for a quorum. The record names 33, so A and B send {@code STORAGE_MISMATCH} ({@code StorageMismatches}).
 *   <li>The operator replaces the storage. The leader sends C an <em>invitation</em>, a hello that lets its receiver
 *       enter the group. It removes C, and adds it again with the id 44. The package {@code membership} logs these
 *       changes, and adds a new member by the same kind of invitation.
 * </ol>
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
 * appears later, the leader invites it and logs its id in one entry ({@code StorageIdProposal}).
 */
@NullMarked
package io.consenso.runtime.internal.bootstrap;

import org.jspecify.annotations.NullMarked;
