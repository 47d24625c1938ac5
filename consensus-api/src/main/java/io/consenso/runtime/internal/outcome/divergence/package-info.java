// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Finds replicas whose results or states differ from those of the others, and decides what they may still do.
 *
 * <p>For example, the voters A, B and C run the same build with {@code haltOnDivergence}, and A leads. The command in
 * entry 7 reads a local file. It returns 10 on A and B, but 11 on C.
 *
 * <ol>
 *   <li>Each replica adds its reply to its {@code RunningDigest}. A writes its outcome and digest into entry 8, as a
 *       <em>seal</em>.
 *   <li>C applies entry 8, and {@code Seals} finds a {@code Mismatch}. The {@code DivergenceGuard} of C enters
 *       {@code DIFFERS_FROM_SEAL}, so C stops serving. C does not know yet whether A or C is wrong.
 *   <li>The {@code DivergenceSearch} of C exchanges <em>reports</em> of recent digests with A and B. {@code DigestVote}
 *       finds that these two agree, and records a <em>verdict</em>: C differs from the majority from entry 7 on.
 *   <li>{@code VoteResult.of} turns the verdicts and the reports into a {@code DivergenceState}. C is {@code OUTVOTED},
 *       while A and B are {@code UNDISPUTED}. That enum is the table of what a replica may do in each state.
 *   <li>C keeps the verdict in {@code StoredVerdicts}, so that a restart does not end it. The {@code DivergenceHandler}
 *       then halts C.
 * </ol>
 *
 * <p>If B also returned 11, A would be outvoted. B and C would <em>excuse</em> their mismatches and serve again, and
 * the next leader would correct the seal. If B were down, A and C would be {@code UNDECIDED}. If A and B ran a newer
 * build, C would continue as the {@code OLD_BUILD}, and A and B would not be ready.
 */
@NullMarked
package io.consenso.runtime.internal.outcome.divergence;

import org.jspecify.annotations.NullMarked;
