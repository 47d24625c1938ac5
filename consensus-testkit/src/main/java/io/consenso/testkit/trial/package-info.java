// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Tests a state machine under load and random faults in virtual time, under many seeds.
 *
 * <p>Start at {@link io.consenso.testkit.trial.Trial}. For unit tests, use {@link
 * io.consenso.testkit.trial.StateMachineDriver}. {@link io.consenso.testkit.trial.ReleaseSamples} checks that a build
 * reads the data of earlier releases.
 *
 * <p>A trial detects the features of a state machine, and adds these faults and checks:
 *
 * <ul>
 *   <li>A state on disk gets a real directory on each member. In half of the runs, the disk fails during some commands,
 *       and the replica must halt. The directories are in {@code java.io.tmpdir}, or in {@code
 *       -Dconsenso.files=DIRECTORY}, and are deleted after each run.
 *   <li>With views, some queries take up to two seconds, while commands continue and snapshots are installed.
 *   <li>Each timer must fire once, in order, not early, and at the same position on all replicas. Lease timers have no
 *       order.
 *   <li>Local and remote subscribers follow the feed, some slowly. They must see no gap and no repetition, and catch up
 *       in the end. A named consumer, whose handler throws and blocks, must miss no event.
 *   <li>A state machine that is {@code AutoCloseable} is closed when its process ends, also after a crash.
 * </ul>
 */
@NullMarked
package io.consenso.testkit.trial;

import org.jspecify.annotations.NullMarked;
