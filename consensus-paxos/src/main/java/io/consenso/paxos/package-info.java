// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The Multi-Paxos engine: a replicated log in which Paxos chooses the value of each slot. Applications create it with
 * {@link io.consenso.paxos.Paxos#engine()}.
 *
 * <p>For contributors: {@code PaxosEngine} passes each input to the {@code Acceptor}, the {@code Learner} or the {@code
 * Proposer}, which share their state in {@code PaxosState} and {@code Records}. They use three packages below {@code
 * internal}: {@code wire}, {@code log} and {@code quorum}. Each of these imports only earlier ones.
 *
 * <p>{@code Leading} decides what is proposed in which slot. It has these parts:
 *
 * <ul>
 *   <li>{@code OpenProposals} counts the votes for the proposals that are not chosen yet.
 *   <li>{@code Peers} holds what the leader knows about each replica.
 *   <li>{@code Replication} sends proposals, heartbeats and watermarks.
 *   <li>{@code Retransmission} sends lost proposals again.
 *   <li>{@code WitnessFeed} decides what the witnesses may receive and know.
 *   <li>{@code LeaderReads} confirms reads by heartbeats or by the lease.
 *   <li>{@code MembershipProposer} proposes the steps of a change of the members.
 *   <li>{@code LeadershipTransfer} passes leadership to another voter.
 * </ul>
 */
@NullMarked
package io.consenso.paxos;

import org.jspecify.annotations.NullMarked;
