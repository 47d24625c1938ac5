// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import io.consenso.Bytes;
import io.consenso.ForeignText;
import io.consenso.Internal;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.internal.metrics.Metric;
import io.consenso.internal.metrics.ReplicaFigures;
import io.consenso.runtime.internal.core.request.Reads;
import io.consenso.runtime.internal.node.NodeResources;
import io.consenso.spi.Log;
import io.consenso.spi.Storage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What the partitions and the autopilot need of a node, besides its replicas. Thread-safe.
 *
 * @hidden
 */
@Internal
@SuppressWarnings("InvalidBlockTag")
public final class NodeAccess {
    /** The runtime's hard state has no such field, so tools take a record for a group without data. */
    private static final int RECORD_FIELD = 2047;

    private static final long WRITE_NANOS_MAX = Duration.ofSeconds(30).toNanos();

    /** A storage that does not know its free space reports more than any disk has. */
    private static final long UNKNOWN_BYTES_MIN = 1L << 59;

    private final NodeResources resources;
    private final Set<String> unused;

    public NodeAccess(Node node) {
        resources = node.resources();
        unused = node.unused();
    }

    /** Enlarges a default memory budget for the calls to partitions. Run the returned action once to undo that. */
    public Runnable enlargeBudget() {
        resources.optionMemory().addPartitionSets(1);
        return () -> resources.optionMemory().addPartitionSets(-1);
    }

    /** Returns {@link Storage#groups}. The names of records are among them. */
    public List<String> storedGroups() {
        return resources.storage().groups();
    }

    /** Returns whether the node has found this group at its start, and has not run, removed or retired it since. */
    public boolean isUnused(String group) {
        return unused.contains(group);
    }

    /** Returns whether anything was written to a stored group. A storage also lists groups that were only read. */
    public boolean hasData(String group) {
        try {
            return resources.storage().log(group).hardState().isPresent();
        } catch (UncheckedIOException _) {
            return true;
        }
    }

    /** Declares that the application has given up the group on purpose. Its data stays. */
    public void retire(String group) {
        unused.remove(group);
    }

    /** Returns what the disk can take above its reserve, if the storage tells. It is 0 while the disk is nearly full. */
    public OptionalLong freeBytes() {
        long bytes = resources.log().space().state().isNearlyFull()
                ? 0
                : resources.storage().stateDisk().availableBytes();
        return bytes < UNKNOWN_BYTES_MIN ? OptionalLong.of(Math.max(0, bytes)) : OptionalLong.empty();
    }

    /** Lets the future replicas of a group accept commands on a nearly full disk. The group must write very little. */
    public void exemptFromReserve(String group) {
        resources.log().space().exempt(group);
    }

    /** Tells a replica whether its group should get other voters, for which it may use the reserve of its disk. */
    public static void setWantsOtherVoters(Replica replica, boolean wants) {
        replica.setWantsOtherVoters(wants);
    }

    /** Returns the size of a state on disk, or else of the newest snapshot. Does not wake the group. */
    public static long stateBytes(Replica replica) {
        return (long) ReplicaFigures.of(replica).read(Metric.STATE_BYTES);
    }

    /** Returns whether this hard state belongs to a record, and not to a group. */
    public static boolean isRecord(Bytes hardState) {
        try {
            return UnknownFieldSet.parseFrom(hardState.toArray()).hasField(RECORD_FIELD);
        } catch (InvalidProtocolBufferException _) {
            return false;
        }
    }

    /** Returns the content of a record, if it was ever written. Changes nothing. */
    public Optional<Bytes> readRecord(String name) throws IOException {
        Optional<Bytes> stored =
                storedGroups().contains(name) ? resources.storage().log(name).hardState() : Optional.empty();
        if (stored.isEmpty()) {
            return Optional.empty();
        }
        return UnknownFieldSet.parseFrom(stored.get().toArray())
                .getField(RECORD_FIELD)
                .getLengthDelimitedList()
                .stream()
                .findFirst()
                .map(content -> Bytes.wrap(content.toByteArray()));
    }

    /**
     * Replaces a record, which is stored as the hard state of a group without a replica. Returns when it is durable.
     *
     * @throws IOException if the write fails or takes 30 s. It may still take effect
     */
    public void writeRecord(String name, Bytes content) throws IOException {
        UnknownFieldSet.Field field = UnknownFieldSet.Field.newBuilder()
                .addLengthDelimited(ByteString.copyFrom(content.asByteBuffer()))
                .build();
        Bytes hardState = Bytes.wrap(UnknownFieldSet.newBuilder()
                .addField(RECORD_FIELD, field)
                .build()
                .toByteArray());
        resources.storage().reuseGroup(name, () -> hardState);
        CompletableFuture<Optional<Throwable>> written = new CompletableFuture<>();
        Log.Batch batch = new Log.Batch(Optional.of(hardState), OptionalLong.empty(), List.of(), Optional.empty());
        resources
                .log()
                .write(
                        name,
                        batch,
                        true,
                        () -> written.complete(Optional.empty()),
                        failure -> written.complete(Optional.of(failure)));
        resources.host().awaitUninterruptibly(written, WRITE_NANOS_MAX);
        Optional<Throwable> failure =
                written.isDone() ? written.join() : Optional.of(new IOException("the disk hangs or is full"));
        if (failure.isPresent()) {
            throw new IOException("cannot write '" + name + "': " + ForeignText.reason(failure.get()), failure.get());
        }
    }

    /** Lets the next replica of the group ignore the clients that fail this test. Null withdraws the test. */
    public void restrictClients(String group, @Nullable Predicate<PeerId> isServed) {
        resources.addresses().clients().restrict(group, isServed);
    }

    /** Sets whether the replica ignores all clients. It then leads only if no voter that serves them can. */
    public static void setSuspended(Replica replica, boolean isSuspended) {
        replica.setSuspended(isSuspended);
    }

    /** Returns whether the replica has lately found the member too slow to lead. */
    public static boolean isSlowLeader(Replica replica, PeerId member) {
        return replica.isSlowLeader(member);
    }

    /** Returns why the replica has halted, without waiting for the disk. */
    public static Optional<Throwable> fault(Replica replica) {
        return replica.fault();
    }

    /** Returns the advice about another live history in the archive of this group, without waiting for the disk. */
    public Optional<String> rivalAdvice(String group) {
        return Optional.ofNullable(resources.archives().rivalAdvice.get(group));
    }

    /** Returns whether a write to the shared log has failed, so that no replica of this node can write again. */
    public boolean hasLogFailed() {
        return resources.log().hasFailed();
    }

    /** Returns the data of a group whose replica does not run. */
    public StoredGroup stored(String group) {
        return new StoredGroup(resources.storage(), group);
    }

    /** Lets the replica close without a snapshot, because its data is about to be deleted. */
    public void skipLastSnapshot(Replica replica) {
        replica.skipLastSnapshot();
    }

    /** Wakes the group by a read that the state machine does not see. The future completes when that has ended. */
    public static CompletableFuture<Bytes> wake(Replica replica) {
        return replica.submitQuery(Reads.BARRIER, ReadMode.LINEARIZABLE);
    }

    /** Passes a frame of a client in this process to the replica of the group, if there is one. Never blocks. */
    public void sendToReplica(String group, Bytes frame) {
        resources.addresses().clients().request(group, frame);
    }

    /** Sets what gets the replies to {@link #sendToReplica}. It must only queue them. Null drops them. */
    public void receiveFromReplica(String group, @Nullable Consumer<Bytes> client) {
        resources.addresses().clients().setOwnClient(group, client);
    }
}
