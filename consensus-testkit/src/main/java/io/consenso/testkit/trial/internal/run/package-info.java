// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Builds one run from the plan of a trial and leads it through its phases.
 *
 * <p>A disk can be lost from the first start on, so the runs vary the founding:
 *
 * <ul>
 *   <li>Some schedules aim the loss at the founding, or at the start of a late founder.
 *   <li>Half of the other runs found the group without their late founders, some of which then start with {@code join}.
 *   <li>In some runs, only the first nodes found the group, and the first change adds the rest. Empty disks then start
 *       with {@code join}.
 * </ul>
 *
 * <p>The operator replaces a disk with {@code replaceStorage}, or by a removal and an
 * addition. Sometimes the lost disk returns in place of the new one, or {@code wiped-disk} mounts an earlier disk of
 * the node.
 *
 * <p>Without the autopilot, a run destroys only data that the group can replace:
 *
 * <ul>
 *   <li>It damages fewer than half of the voters' disks. This also holds for the voters of every requested change.
 *   <li>It spares a disk that may hold the only copy of a command because a witness completed the majority.
 *   <li>It spares a disk if the other voters are too few for fixed quorum sizes.
 *   <li>Until every node has a vote, a disk can be lost, but not damaged in other ways.
 * </ul>
 */
@NullMarked
package io.consenso.testkit.trial.internal.run;

import org.jspecify.annotations.NullMarked;
