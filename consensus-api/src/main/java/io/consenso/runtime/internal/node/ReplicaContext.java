// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.node;

import io.consenso.ConsensusException;
import io.consenso.PeerId;
import io.consenso.UserData;
import io.consenso.Version;
import io.consenso.internal.disk.BudgetedDisk;
import io.consenso.runtime.ReplicaListener;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.spi.Storage;
import io.consenso.spi.Transport;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/** What all parts of a replica share. */
public final class ReplicaContext {
    /** A leader that stops waits at most this long until another replica leads. */
    public static final long HAND_OVER_NANOS_MAX = Duration.ofSeconds(2).toNanos();

    /** A write or a call of the state machine hangs if it takes longer. */
    public static final long HANGING_NANOS = Duration.ofSeconds(2).toNanos();

    private final NodeResources node;
    private final String group;
    private final ReplicaHost host;
    private final ReplicaOptions options;
    private final ImpliedOptions implied;
    private final Version version;
    private final Set<PeerId> formWithout;
    private final Callbacks callbacks;
    private final KnownIdentity identity = new KnownIdentity();
    private final HealthProblems problems;
    private final GroupSpace space;

    /**
     * What follows from which options the application has set. The public methods of {@link ReplicaOptions} do not
     * distinguish a default from a value that was set.
     *
     * @param hasDefaultTrailing whether the application has left open how much log stays before a snapshot
     * @param guaranteedFeedBytes how many bytes of events a lack of disk space never drops
     * @param countsOnSeals whether it has chosen when replies are sealed, and so promises that they are deterministic
     * @param postponesSnapshots whether it may rely on its log alone, as long as it has no snapshot
     */
    public record ImpliedOptions(
            boolean hasDefaultTrailing, long guaranteedFeedBytes, boolean countsOnSeals, boolean postponesSnapshots) {}

    public ReplicaContext(
            NodeResources node,
            String group,
            ReplicaOptions options,
            ImpliedOptions implied,
            Version version,
            Set<PeerId> formWithout,
            List<ReplicaListener> listeners) {
        this.node = node;
        this.group = group;
        this.options = options;
        this.implied = implied;
        this.version = version;
        this.formWithout = formWithout;
        host = new ReplicaHost(node.host());
        callbacks = new Callbacks(name(), host, listeners);
        problems = new HealthProblems(host);
        space = new GroupSpace(node.log().space(), group);
    }

    public NodeResources node() {
        return node;
    }

    public String group() {
        return group;
    }

    public ReplicaHost host() {
        return host;
    }

    public ReplicaOptions options() {
        return options;
    }

    /** Returns the version that this replica supports. */
    public Version version() {
        return version;
    }

    public Set<PeerId> formWithout() {
        return formWithout;
    }

    public Callbacks callbacks() {
        return callbacks;
    }

    public KnownIdentity identity() {
        return identity;
    }

    public HealthProblems problems() {
        return problems;
    }

    public GroupSpace space() {
        return space;
    }

    public ImpliedOptions implied() {
        return implied;
    }

    public static ConsensusException.Halted closedFault() {
        return new ConsensusException.Halted("this replica has stopped");
    }

    /** Returns the failure of the requests of a replica that halts for this cause. */
    public ConsensusException.Halted haltedFault(Throwable cause) {
        return new ConsensusException.Halted(
                "replica " + name() + " halted: " + describe(cause),
                host.showsUserData() ? cause : UserData.hide(cause));
    }

    /** Returns an exception as text for health, advice, peers and other callers, which must not see {@link UserData}. */
    public String describe(Throwable thrown) {
        return host.showsUserData() ? thrown.toString() : UserData.describe(thrown);
    }

    /** Returns whether the fault or one of its first causes is an {@link OutOfMemoryError}. Allocates nothing. */
    public static boolean isOutOfMemory(Throwable fault) {
        Throwable cause = fault;
        for (int depth = 0; depth < 8 && cause != null && !(cause instanceof OutOfMemoryError); depth++) {
            cause = cause.getCause();
        }
        return cause instanceof OutOfMemoryError;
    }

    public PeerId self() {
        return node.self();
    }

    public Transport transport() {
        return node.transport();
    }

    public Storage storage() {
        return node.storage();
    }

    /** Returns the name of the replica in log lines. */
    public String name() {
        return group + "/" + self();
    }

    /** Returns the deadline of a request that begins at this time. */
    public long deadline(long nowNanos) {
        return nowNanos + options.requestTimeout().toNanos();
    }

    /** Tells the disk that the data which this replica receives does not fit. Any thread. */
    public void needRoom() {
        if (storage().stateDisk() instanceof BudgetedDisk budgeted) {
            budgeted.needRoom(group());
        }
    }
}
