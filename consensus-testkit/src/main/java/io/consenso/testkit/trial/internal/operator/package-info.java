// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The operator of a group with an autopilot, its faults, and the checks of what the autopilot decides.
 *
 * <p>In these runs, {@code leave} takes a node from the list of wanted members, and a broken disk is replaced by an
 * empty one. The seed draws further faults:
 *
 * <ul>
 *   <li>The list changes to any set of the nodes. A process sees that late, after its next start or never, or it gets
 *       a wrong list. The sources of the list fail and hang.
 *   <li>In half of the runs, unwanted processes are closed and stay down. In half, founding is switched off at the
 *       first commit.
 *   <li>Disks are lost one after another, also during the founding. In a quarter of the runs, more are lost than the
 *       group survives, or all at once.
 * </ul>
 *
 * <p>After the faults, the lists agree and the operator follows the advice. It starts or upgrades a process, or deletes
 * the data of a group whose founding never completed. The group must reach exactly the wanted members, all ready, and
 * then all nodes. The usual checks of a trial follow.
 *
 * <p>A run with more than three nodes and no witness then keeps three nodes on the list, of which one is down. It
 * closes the others at once, and they must be removed before they stop. Runs with slow links or a short interval skip
 * this step.
 *
 * <p>During the faults, the trial checks these rules:
 *
 * <ul>
 *   <li>A process founds a group only when it may, and a second group arises only in the one allowed case.
 *   <li>One voter changes at a time. A leader removes a voter only if its list lacks it, if it has lost its storage, or
 *       if it has not completed the founding.
 *   <li>If a majority of the disks is lost, the advice says so, and no command succeeds.
 * </ul>
 */
@NullMarked
package io.consenso.testkit.trial.internal.operator;

import org.jspecify.annotations.NullMarked;
