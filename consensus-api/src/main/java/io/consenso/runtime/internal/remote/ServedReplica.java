// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.remote;

import io.consenso.Bytes;
import io.consenso.Divergence;
import io.consenso.EventPosition;
import io.consenso.Health;
import io.consenso.LearnerLag;
import io.consenso.Membership;
import io.consenso.MigrationStatus;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.SnapshotMeta;
import io.consenso.Status;
import io.consenso.Version;
import io.consenso.runtime.internal.core.request.Read;
import io.consenso.runtime.internal.feed.FeedPage;
import io.consenso.runtime.internal.health.ServingAbility;
import io.consenso.runtime.proto.CheckReply;
import io.consenso.runtime.proto.ConsumerReport;
import io.consenso.runtime.proto.EraseReply;
import io.consenso.runtime.proto.EraseRequest;
import io.consenso.runtime.proto.MemberReport;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The calls of a replica that remote clients can make. They behave like those of the public class. */
public interface ServedReplica {
    /**
     * Runs a query.
     *
     * @param remote null for a query of this process
     */
    CompletableFuture<Bytes> query(Bytes query, ReadMode mode, Read.@Nullable Remote remote);

    CompletableFuture<SnapshotMeta> checkpoint();

    /** Takes this member's part in an erasure; see {@code GroupErasure}. */
    CompletableFuture<EraseReply> erase(EraseRequest request);

    CompletableFuture<Void> transferLeadership(PeerId to);

    /** Changes the members. A forced change begins even if too few of the requested voters answer. */
    CompletableFuture<Membership> changeMembership(Membership requested, boolean isForced);

    CompletableFuture<Membership> replaceStorage(PeerId peer);

    /** Returns a page of the change feed; see {@code Feed.read}. */
    CompletableFuture<FeedPage> readFeed(EventPosition from, int bytesMax, long untilNanos);

    CompletableFuture<EventPosition> feedEnd();

    List<ConsumerReport> consumers();

    /** Removes a named consumer on the leader, and returns its name. */
    CompletableFuture<String> removeConsumer(String name);

    /** Skips the event at which a consumer fails on the leader, and returns its position. */
    CompletableFuture<EventPosition> skipEvent(String consumer, EventPosition event);

    /** Logs a check of the state on the leader, and returns its index. */
    CompletableFuture<Long> check();

    /** Returns the outcome of the check at this entry. */
    CheckReply checked(long index);

    /** Answers the question of an administrator without blocking. Throws if the topic is unknown. */
    CompletableFuture<Bytes> inspect(String topic, Bytes question);

    List<Divergence> divergences();

    List<String> overruledReplies();

    /** Returns why the replica is not ready, if that is because it differs from others. */
    Optional<String> difference();

    Status status();

    /** Returns the version in effect at the applied position. Unlike {@link #status}, it never reads the disk. */
    Version version();

    /** Raises the version on the leader, and returns the logged one. */
    CompletableFuture<Version> raiseVersion();

    Optional<MigrationStatus> migration();

    Health health();

    /** Adds the health and the advice to the report. */
    void describeHealth(MemberReport.Builder report);

    OptionalInt toleratedFailures();

    List<LearnerLag> learnerLags();

    ServingAbility ability();

    /** Returns why commands are refused for lack of space, if they are. */
    Optional<String> spaceRefusal();
}
