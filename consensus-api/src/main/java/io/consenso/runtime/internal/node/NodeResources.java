// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.node;

import io.consenso.PeerId;
import io.consenso.internal.calls.SlowLog;
import io.consenso.internal.query.QueryBudget;
import io.consenso.internal.version.VersionCeiling;
import io.consenso.spi.Host;
import io.consenso.spi.MemoryBudget;
import io.consenso.spi.Storage;
import io.consenso.spi.Transport;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** What the replicas of one node share. */
public final class NodeResources {
    private final AddressBook addresses;
    private final Storage storage;
    private final Host host;
    private final LogLane log;
    private final MemoryBudget budget;
    private final ClientMemory clientMemory;
    private final OptionMemory optionMemory;
    private final FeedBudget feeds;
    private final QueryBudget queries;
    private final SharedArchives archives;
    private final SharedPace fileChecks;
    private final SharedPace timedSnapshots;
    private final PrefetchLanes prefetchLanes;
    private final AtomicLong cachedBytes = new AtomicLong();
    private final AtomicInteger awakeGroups = new AtomicInteger();
    private final AtomicInteger waitingLeaders = new AtomicInteger();
    private final SlowLog slowCommands = new SlowLog();
    private final SlowLog slowQueries = new SlowLog();
    private final Optional<SharedBandwidth> snapshotBandwidth;
    private final List<VersionCeiling> ceilings = new CopyOnWriteArrayList<>();

    public NodeResources(
            AddressBook addresses,
            Storage storage,
            Host host,
            LogLane log,
            MemoryBudget budget,
            OptionalLong snapshotBytesPerSecond) {
        this.addresses = addresses;
        this.storage = storage;
        this.host = host;
        this.log = log;
        this.budget = budget;
        clientMemory = new ClientMemory(budget);
        optionMemory = new OptionMemory(budget);
        archives = new SharedArchives(host);
        fileChecks = new SharedPace(host);
        timedSnapshots = new SharedPace(host);
        prefetchLanes = new PrefetchLanes(host);
        feeds = FeedBudget.of(budget.bytesMax());
        queries = new QueryBudget(budget.bytesMax());
        snapshotBandwidth = snapshotBytesPerSecond.isPresent()
                ? Optional.of(new SharedBandwidth(host, snapshotBytesPerSecond.getAsLong()))
                : Optional.empty();
    }

    public AddressBook addresses() {
        return addresses;
    }

    public Storage storage() {
        return storage;
    }

    public Host host() {
        return host;
    }

    public LogLane log() {
        return log;
    }

    public MemoryBudget budget() {
        return budget;
    }

    public ClientMemory clientMemory() {
        return clientMemory;
    }

    public OptionMemory optionMemory() {
        return optionMemory;
    }

    public SharedArchives archives() {
        return archives;
    }

    /** Returns the pace at which all groups together read their files to find damage. */
    public SharedPace fileChecks() {
        return fileChecks;
    }

    /** Returns the pace of the snapshots that are due only because their interval is over. */
    public SharedPace timedSnapshots() {
        return timedSnapshots;
    }

    public PrefetchLanes prefetchLanes() {
        return prefetchLanes;
    }

    public FeedBudget feeds() {
        return feeds;
    }

    public QueryBudget queries() {
        return queries;
    }

    public SlowLog slowCommands() {
        return slowCommands;
    }

    public SlowLog slowQueries() {
        return slowQueries;
    }

    /** Returns the size of the log entries that all groups keep in memory. */
    public AtomicLong cachedBytes() {
        return cachedBytes;
    }

    /** Returns the number of replicas that do not sleep. */
    public AtomicInteger awakeGroups() {
        return awakeGroups;
    }

    /** Returns the number of leaders with slow clocks that wait for a commit. */
    public AtomicInteger waitingLeaders() {
        return waitingLeaders;
    }

    /** Returns the limit for the snapshots that all groups send, if there is one. */
    public Optional<SharedBandwidth> snapshotBandwidth() {
        return snapshotBandwidth;
    }

    /** Returns the modifiable list in which a starting replica looks for a ceiling that covers its group. */
    public List<VersionCeiling> versionCeilings() {
        return ceilings;
    }

    public PeerId self() {
        return addresses.self();
    }

    public Transport transport() {
        return addresses.transport();
    }
}
