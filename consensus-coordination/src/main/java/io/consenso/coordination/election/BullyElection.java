// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.election;

import io.consenso.Bytes;
import io.consenso.coordination.Member;

/**
 * The bully election: Garcia-Molina, "Elections in a distributed computing system", 1982. A process that misses the
 * leader asks all larger processes whether they are alive; processes are ordered by name. If none answers within {@code
 * T = 2 Tmax + Tprocess}, it announces itself as the leader. A process that answers starts its own election. If no
 * leader announces itself within a further T', the process starts again. A process that restarts also starts an
 * election, and becomes the leader if it is the largest.
 *
 * <p><b>Assumptions.</b> The system is synchronous: a message between live processes arrives within Tmax and is never
 * lost, and a process answers within Tprocess. Both bounds are in {@link BullyElectionOptions}. Processes may crash and
 * restart. Nothing is stored on disk.
 *
 * <p><b>Guarantees.</b> There are never two leaders at the same time. All live processes eventually agree on the
 * largest live process that has not resigned. A new leader waits for T after its announcement, so that the previous
 * leader has received it. If the leader crashes, resigns or is closed, the others elect a new one. A process that has
 * resigned takes part again after the next leader is gone.
 *
 * <p><b>If the assumptions fail</b>, for example in a network partition, each side elects its largest process. There
 * are two leaders until they hear each other again, but they have different epochs. Epochs keep growing if at least one
 * process that knows the latest one has not restarted. So epochs are safe as fencing tokens unless all processes crash
 * at the same time.
 *
 * <p><b>Messages.</b> After a crash of the leader, N - 1 if only the next largest process notices it: one unanswered
 * question and N - 2 announcements. At most {@code N^2 - N - 1} if the smallest process notices it, because each
 * process then asks all larger ones. In addition, the leader sends a heartbeat to each other process in every interval.
 *
 * <p>If the process m places below the crashed leader notices first, an election takes m^2 + N - 2 messages. The return
 * of the largest process takes 3(N-1).
 *
 * <p>Thread-safe. A listener that blocks delays no heartbeat.
 */
@SuppressWarnings("exports") // Users never see the type of the messages.
public final class BullyElection extends MessagePassingElection<BullyElectionMessage> {
    private BullyElection(Member member, BullyElectionOptions options) {
        super(member, new BullyElectionProcess(member.self(), member.peers(), options), BullyElectionMessage.CODEC);
    }

    /** Joins the group and starts an election. */
    public static BullyElection join(Member member, BullyElectionOptions options) {
        return new BullyElection(member, options);
    }

    /** Returns a short text for a frame of this algorithm. */
    public static String describe(Bytes frame) {
        return BullyElectionMessage.CODEC.describe(frame);
    }
}
