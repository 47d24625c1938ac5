// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The runs of a trial with partitions.
 *
 * <p>A seed draws the nodes, zones, partitions and copies. Beside the faults of the schedule, these things happen:
 *
 * <ul>
 *   <li>The wanted members change, also during a move or the founding, and reach the nodes at different times. Sources
 *       fail. Unwanted nodes are closed.
 *   <li>Disks are lost, mostly during the founding or a move. In one of eight runs, a group may lose its majority. A
 *       partition must then wait and say so, and the operator restores the directory.
 *   <li>The directory has no leader for a while. It is deleted, and restored from an old backup or an empty one.
 *   <li>A new build is rolled out, and some nodes go back first. Nodes crash while the version rises
 *       ({@code Versions}).
 *   <li>Copies load slowly, or fail to load ({@code LoadFaults}).
 *   <li>The nodes have a small memory budget, and the feeds keep few events ({@code MemoryLimits}).
 *   <li>A subscriber follows the feed of each partition that has effects ({@code FeedReaders}).
 * </ul>
 *
 * <p>The operator keeps one rule: each list has a node that knows of the founding, or that was in all lists before it.
 *
 * <p>{@code SafetyRules} checks rules 1, 2 and 4 all the time, and {@code SimulatedPartitions} rule 3 at each deletion.
 * After the faults, some runs check rule 5 without the directory, and some check rule 6 with a silent node. Runs with enough
 * zones then begin more moves, and lose a whole zone in the middle of one; all partitions must serve. Some runs
 * then restart a node with a copy that does not load, fill all disks ({@code FullDisks}), or overload a node.
 * In the end, everything must be at rest and balanced.
 */
@NullMarked
package io.consenso.testkit.trial.internal.partitions;

import org.jspecify.annotations.NullMarked;
