// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Enumerates faults in the phases of short scripts; see docs/internals/exploration.md.
 *
 * <p><b>Phases.</b> The operator repeats each step of a script until it succeeds. A phase ends when:
 *
 * <ul>
 *   <li>a step is done, the founders have agreed, or the version rises;
 *   <li>a leader appends a membership, or a membership or a no-op is committed;
 *   <li>a replica campaigns, is elected, hands over, or begins or ends the fetch of a snapshot;
 *   <li>the runtime sends the first frame of a kind;
 *   <li>a command is acknowledged after the script.
 * </ul>
 *
 * <p>After three election timeouts without such an event, the run goes to the next phase in which a fault begins or
 * ends.
 *
 * <p><b>Load.</b> Clients read on every replica when a phase begins and after each acknowledged command. With half of
 * the seeds, they also write on every replica in every phase. With the others, they write only in phases that last at
 * least 2 ms. With half of the seeds, the new replicas are 3 ms away from the founders. In a sixth of the cases, which
 * have bit 10 of the seed set, the state is on disk, queries use views, and commands emit events and set timers.
 *
 * <p>The checks make these exceptions:
 *
 * <ul>
 *   <li>A voter does not count for the majority if its disk is empty, or if it is a late founder whose storage the
 *       others do not know yet. A damaged voter counts only if it is the only one and all voters run with their disks.
 *   <li>With a witness and several faults, the group must serve only if all voters with data are available.
 *   <li>A script need not complete if no majority exists without a damaged replica. Without autopilots, it need not
 *       complete after a fault has emptied a disk.
 *   <li>Three halts are expected. A damaged replica halts if no other member has data. A replica of an older build
 *       halts if the version rose while it was no member. An empty founder halts if it meets a restored group with
 *       other voters.
 *   <li>The old group keeps running after a restore. If the restored replica loses its disk and waits to join, the old
 *       group may invite it. That disk is then checked as a part of the old history.
 * </ul>
 *
 * <p><b>Checks.</b> Apart from these exceptions, each case checks:
 *
 * <ul>
 *   <li>Safety, all the time. Replicas apply the same commands in the same order, each once, and none that was refused.
 *       No linearizable or lease read misses what a client has seen, and no client gets a reply from another history.
 *       All replicas count the same storages. No replica halts, and at most 20,000 frames are sent in a second.
 *   <li>Availability, under the faults that stay to the end. Some replica must serve if a majority of each set of
 *       voters that may decide runs, can write and is connected without loss.
 *   <li>Recovery, after all faults. If such a majority exists, every voter that has its disk serves, and the script
 *       completes. Unless another change is in progress, the group replaces each disk of {@code replace}.
 *       Autopilots without a majority say so in their advice.
 *   <li>Timers and events, in a sixth of the cases. No timer fires early or twice, and subscribers get every event once
 *       and in order. If the group serves in the end, all timers fire and the subscribers catch up.
 * </ul>
 */
@NullMarked
package io.consenso.lab.explore;

import org.jspecify.annotations.NullMarked;
