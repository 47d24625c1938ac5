// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso;

import java.util.concurrent.CompletableFuture;

/**
 * Changes the members, the leader and the version of a group. Get it from {@code Replica.admin()} on any member, or from {@code
 * Client.admin()} in another process.
 *
 * <pre>{@code
 * GroupAdmin admin = replica.admin();
 * admin.changeMembership(admin.members().get().without(old).withVoter(other, "host:port")).get();
 * }</pre>
 *
 * <p>Each call goes to the leader, which executes it at most once. If its future fails with {@link
 * ConsensusException.ChangeRefused} or {@link ConsensusException.NotLeader}, nothing has changed. It fails with {@link
 * ConsensusException.OutcomeUnknown} if the leader has taken the call, and then stops or is silent for the request timeout.
 * A change whose future is cancelled continues. An autopilot undoes changes that contradict its wanted members.
 *
 * <p>Thread-safe.
 */
public interface GroupAdmin {
    /** Returns the members that the leader knows. Those in the {@link Status} of a follower may be older. */
    CompletableFuture<Membership> members();

    /**
     * Changes the members: any number of them at once. Derive the argument from {@link #members}. A new member is a replica
     * that was started with {@code Replica.Builder.join}. It receives the state first and votes when it has caught up.
     * Commands continue meanwhile. The future completes with the new members when they are in force.
     *
     * <p>The change is refused if the members have changed since {@code requested} was derived, if a new member does not
     * answer, or if the requested voters that answer are no majority.
     *
     * <p>After {@link ConsensusException.OutcomeUnknown}, {@link #members} shows how far the change is. The group completes
     * it without further calls. If the members show no change, it may still begin later, until the voters have changed in
     * another way. As long as the new members have not caught up, another change replaces it.
     */
    CompletableFuture<Membership> changeMembership(Membership requested);

    /**
     * Does the same as {@link #changeMembership}, but also begins the change if too few of the requested voters answer. The
     * future completes when enough of them have returned. Until then, the old voters continue to decide. It does not begin
     * while the requested voters need a founder that has no vote yet.
     */
    CompletableFuture<Membership> forceMembership(Membership requested);

    /**
     * Replaces the lost storage of a member. First start the member with an empty storage and otherwise as always. It
     * waits. The group then removes the member with the lost storage, and adds it with the new one as the same kind of
     * member. The future completes when the member takes part again. It also takes back a member whose directory was found
     * to be an old copy.
     *
     * <p>The change is refused if the peer is no member, does not answer or still has its storage, or if the group cannot do
     * without it. After {@link ConsensusException.OutcomeUnknown}, call this method again if the peer is still among the
     * {@link #members}. Otherwise add it with {@link #changeMembership}.
     */
    CompletableFuture<Membership> replaceStorage(PeerId member);

    /**
     * Hands leadership over to a voter. The future completes with this voter when it leads, and at once if it already does.
     * Commands wait meanwhile, usually for a few round trips.
     *
     * <p>If {@code to} cannot take over, the future fails with {@link ConsensusException.NotLeader}, whose message has the
     * reason, and the leader goes on. This takes at most an election timeout, in which commands wait. If {@code to} does not
     * answer or needs a snapshot, the future fails at once. After a timeout, {@code to} may still take over shortly
     * afterwards. If {@code to} hangs, the transfer first waits up to the request timeout for it, while commands continue.
     */
    CompletableFuture<PeerId> transferLeadership(PeerId to);

    /**
     * Deletes the position of a {@linkplain GroupCalls#consume named consumer}. If a leader runs it afterwards, it begins
     * with the oldest event that is kept. The call is refused if the group has no such consumer, or if the leader runs it,
     * unless it waits because its events are lost.
     */
    CompletableFuture<Void> removeConsumer(String name);

    /**
     * Lets a {@linkplain GroupCalls#consume named consumer} continue after the event for which its handler throws. The
     * future completes when the group has stored the new position. The call is refused unless the handler on the leader
     * fails at exactly this event, so it is safe to repeat after {@link ConsensusException.OutcomeUnknown}.
     *
     * @param event the {@link FeedEvent#next} of the event, which the advice of the leader also names
     */
    CompletableFuture<Void> skipEvent(String consumer, EventPosition event);

    /**
     * Raises the version of the group to that of its builds, which ends the way back to a former build. Only a group with
     * the option {@code autoRaiseVersion(false)} needs this call. The future completes with the version when the log has
     * it, also if it had it before. If the version has a migration, it takes effect when that has ended.
     *
     * <p>The call is refused while the members change, or if a member does not answer, is not ready, or has an older build
     * than another one. The message names these members. After {@link ConsensusException.OutcomeUnknown}, repeat the call.
     *
     * <p>For a partition, these conditions apply to all wanted nodes. The other partitions and the directory then follow it.
     */
    CompletableFuture<Version> raiseVersion();

    /**
     * Removes all commands that were acknowledged before this call, and all data that they have deleted or overwritten, from
     * the files of all members. Later backups and archived snapshots do not contain them either. The future completes with
     * the last erased entry of the log. Idempotency keys and events go too if they had expired before this call. Those that
     * have not expired stay, and so do the archive and earlier backups.
     *
     * <p>Commands continue meanwhile. Each member rewrites its state, which takes time and as much free space as the state.
     * Of the states in files, only a {@code RocksStateMachine} can be erased.
     *
     * <p>The call is refused while the members change, or if one does not answer. If a member fails
     * later, or must keep expired data, so does the future, with {@link ConsensusException.OutcomeUnknown}. The message names these members. It is
     * always safe to repeat the call.
     */
    CompletableFuture<Long> eraseDeleted();
}
