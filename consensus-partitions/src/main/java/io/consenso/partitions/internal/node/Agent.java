// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.partitions.internal.node;

import io.consenso.Bytes;
import io.consenso.FeedHandler;
import io.consenso.ForeignText;
import io.consenso.GroupIdentity;
import io.consenso.PeerId;
import io.consenso.Standing;
import io.consenso.Status;
import io.consenso.UserData;
import io.consenso.partitions.internal.base.Channel;
import io.consenso.partitions.internal.base.Lanes;
import io.consenso.partitions.internal.base.Names;
import io.consenso.partitions.internal.base.Settings;
import io.consenso.partitions.internal.load.CopyFailures;
import io.consenso.partitions.internal.load.ReplicaLoader;
import io.consenso.partitions.proto.Assignment;
import io.consenso.partitions.proto.Confirmation;
import io.consenso.partitions.proto.Conflict;
import io.consenso.partitions.proto.Duty;
import io.consenso.partitions.proto.Holding;
import io.consenso.partitions.proto.Identity;
import io.consenso.partitions.proto.Located;
import io.consenso.partitions.proto.Lookup;
import io.consenso.partitions.proto.NodeEntry;
import io.consenso.partitions.proto.NodeRecord;
import io.consenso.partitions.proto.Packet;
import io.consenso.runtime.Node;
import io.consenso.spi.Host;
import io.consenso.spi.Surroundings;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.slf4j.Logger;

/**
 * Brings the replicas of this node to its {@link DesiredState}, and keeps its {@link Inventory}. It works on a lane of
 * its own, because closing and deleting block, and leaves the starts to a {@link ReplicaLoader}. It visits only replicas
 * that have changed or are unsettled, so idle ones cost nothing. Any thread may call its methods.
 */
final class Agent {
    private static final Logger LOG = ForeignText.logger(Agent.class);

    /** Thousands of elections at once would overload a small machine. */
    private static final int STARTS_PER_INTERVAL_MAX = 128;

    /** Each partition that is being founded keeps asking its peers. Too many would delay all answers until none counts. */
    private static final int FOUNDINGS_MAX = 64;

    /** How many settled replicas it visits in each interval, for what no listener is told. */
    private static final int SAMPLE = 8;

    /** How long the start and the end of the node wait for copies that load. */
    private static final long LOAD_WAIT_NANOS = Duration.ofSeconds(10).toNanos();

    private final Settings settings;
    private final Host host;
    private final String self;
    private final Channel channel;
    private final LocalStore store;
    private final LocalReplicas replicas;
    private final Host.Lane lane;
    private final LeadershipTransfers transfers;
    private final DesiredState desired;
    private final Inventory inventory;
    private final ReplicaLoader<HeldReplica> loader;
    private final CopyFailures failures;
    private final NamedConsumers consumers = new NamedConsumers();
    private final Set<Integer> due = new ConcurrentSkipListSet<>();
    private final Map<Integer, Located> answers = new ConcurrentHashMap<>();
    private final Set<Integer> foreign = new ConcurrentSkipListSet<>();
    private final AtomicBoolean isWoken = new AtomicBoolean();
    private volatile Set<Integer> stopped = Set.of();
    private volatile boolean isClosed;

    // Lane only.
    private final Set<Integer> unsettled = new TreeSet<>();
    private final Set<Integer> asked = new HashSet<>();
    private int starts;
    private int sampled = Integer.MIN_VALUE;

    Agent(Settings settings, Node node, Channel channel, LocalStore store, LocalReplicas replicas) {
        this.settings = settings;
        this.channel = channel;
        this.store = store;
        this.replicas = replicas;
        host = node.host();
        self = node.self().value();
        lane = Surroundings.capture().around(host.lane(settings.names().set() + "-replicas"));
        loader = new ReplicaLoader<>(settings, host, this::wake, late -> HeldReplica.closeAll(List.of(late)));
        failures = new CopyFailures(settings, host);
        transfers = new LeadershipTransfers(settings, host, () -> lane.defer(this::continueTransfers));
        inventory = new Inventory(host.random().nextLong());
        desired = new DesiredState(store, replicas, inventory);
    }

    /**
     * Rule 5: starts the stored replicas, which then serve without the directory. Rule 10: it returns without those that
     * fail or take long, and throws only if the configuration is wrong or no partition is left.
     */
    void start() throws IOException {
        // No round may run yet.
        isWoken.set(true);
        store.foundAtStart().forEach(this::loadStored);
        // Rule 2: a copy may be a backup, which forbids a founding. Such a node has nothing to serve meanwhile.
        boolean needsAll = !store.record().getFounded();
        while (!loader.await(LOAD_WAIT_NANOS) && needsAll) {
            loader.problem()
                    .ifPresent(problem -> LOG.warn("{}/{}: {}", settings.names().set(), self, problem));
        }
        List<ReplicaLoader.Result<HeldReplica>> results = takeLoaded();
        boolean mayFailAlone =
                !needsAll && !store.foundAtStart().tailSet(0).stream().allMatch(failures::contains);
        for (ReplicaLoader.Result<HeldReplica> result : results) {
            CopyFailures.throwIfOfNode(result.failure(), mayFailAlone);
        }
        replicas.all()
                .forEach((partition, held) ->
                        observe(partition, held, held.replica().status()));
        inventory.publish(problem().orElse(""));
        Lanes.repeat(lane, settings.intervalNanos(), this::tick);
    }

    void assign(Optional<Identity> directory, long setId, Assignment assignment) {
        desired.assign(directory, setId, assignment);
        wake();
    }

    /** Stores the promise soon, unless the node has given one. */
    void promise(List<NodeEntry> founders) {
        desired.promise(founders);
        wake();
    }

    /** Keeps the partitions of both sets from serving at once, and stores the conflicts soon. See {@link HistoryGuard}. */
    void suspend(List<Conflict> conflicts, Set<Integer> inConflict, Set<Integer> waiting) {
        desired.keep(conflicts);
        Set<Integer> before = stopped;
        stopped = inConflict;
        if (replicas.suspend(
                        Stream.concat(inConflict.stream(), waiting.stream()).toList())
                || !before.equals(inConflict)) {
            visitSoon(replicas.all().keySet());
        }
    }

    /** Returns whether another directory may have replaced all partitions of this node. */
    boolean isReplaced() {
        return stopped.contains(Names.DIRECTORY);
    }

    void consume(List<Integer> partitions, String name, FeedHandler<Bytes> handler) {
        consumers.add(partitions, name, handler);
        visitSoon(partitions);
    }

    /** Takes what another node has said about its replica. */
    void onLocated(Located answer) {
        int partition = answer.getPartition();
        Duty duty = desired.duties().get(partition);
        if (duty != null && !duty.getWantedList().contains(self) && DeletionGuard.excludes(answer, self)) {
            answers.merge(
                    partition, answer, (before, now) -> before.getHolding().getLeads() ? before : now);
            visitSoon(List.of(partition));
        }
    }

    /** Other threads only read it. */
    Inventory inventory() {
        return inventory;
    }

    /** Other threads only read them. */
    DesiredState desired() {
        return desired;
    }

    /** Returns the first thing that keeps failing, with the remedy. */
    Optional<String> problem() {
        return desired.failure()
                // The holding of a halted replica has its cause.
                .or(() -> failures.problem(partition ->
                        replicas.find(partition).filter(HeldReplica::hasHalted).isEmpty()))
                .or(loader::problem)
                .or(() -> foreign.stream()
                        .findFirst()
                        .map(partition -> "has " + settings.group(partition)
                                + " from a backup or from another group or history, which it never deletes by itself; if that is the wrong one,"
                                + " stop this node and move its data aside"));
    }

    private void visitSoon(Collection<Integer> partitions) {
        due.addAll(partitions);
        wake();
    }

    private void continueTransfers() {
        visitSoon(transfers.takeNext());
    }

    private void wake() {
        if (isWoken.compareAndSet(false, true)) {
            lane.defer(() -> Lanes.runLogged(this::round));
        }
    }

    private void tick() {
        starts = 0;
        loader.dispatch();
        asked.clear();
        due.addAll(unsettled);
        List<Integer> sample = replicas.all().tailMap(sampled, false).keySet().stream()
                .limit(SAMPLE)
                .toList();
        sampled = sample.size() < SAMPLE ? Integer.MIN_VALUE : sample.get(SAMPLE - 1);
        due.addAll(sample);
        round();
    }

    private void round() {
        isWoken.set(false);
        takeLoaded();
        due.addAll(desired.apply());
        for (int partition : List.copyOf(due)) {
            due.remove(partition);
            if (!isClosed && !tryVisit(partition)) {
                unsettled.add(partition);
            } else {
                unsettled.remove(partition);
            }
        }
        inventory.publish(problem().orElse(""));
    }

    /** Returns whether nothing is left to do for the partition. */
    private boolean tryVisit(int partition) {
        try {
            return visit(partition);
        } catch (IOException | RuntimeException | LinkageError | VirtualMachineError e) {
            failures.add(partition, e);
            return false;
        }
    }

    private boolean visit(int partition) throws IOException {
        if (loader.pending().contains(partition)) {
            if (loader.overdue().contains(partition)) {
                reportNotStarted(partition, true);
            }
            return false;
        }
        Duty duty = desired.duties().get(partition);
        boolean isWanted = duty != null && duty.getWantedList().contains(self);
        if (!isWanted
                && !inventory.partitions().contains(partition)
                && replicas.find(partition).isEmpty()) {
            answers.remove(partition);
            return true;
        }
        boolean mayFound = duty != null && mayFound(duty);
        if (duty != null && mayFound) {
            abandonOtherFounders(partition, duty);
        }
        Optional<HeldReplica> running = ensureRunning(partition, mayFound);
        if (running.isEmpty()) {
            // A copy that cannot load leaves between two attempts.
            return duty != null && !isWanted && !loader.pending().contains(partition) && tryLeave(partition, duty);
        }
        HeldReplica held = running.get();
        Status status = held.replica().status();
        if (status.fault().isPresent()
                && tryRestart(partition, held, status.fault().get())) {
            return false;
        } else if (!inventory.partitions().contains(partition)) {
            // Rule 4: the replica gets no list, and so no data, while the report lacks it. The rest of the round may
            // hang.
            observe(partition, held, status);
            inventory.publish(problem().orElse(""));
        }
        boolean isAccepted = duty != null && held.onDuty(duty, desired.addresses(), status);
        boolean isSettled = observe(partition, held, status);
        held.setMayLead(held.serves() || !store.record().getFounded());
        if (partition != Names.DIRECTORY && held.serves() && status.fault().isEmpty()) {
            consumers.attach(partition, held);
        }
        // A member may halt again while it applies its log, so it has recovered only when it is ready.
        if (status.fault().isEmpty()
                && (held.phase() != Standing.Phase.MEMBER
                        || !inventory.unready().contains(partition))) {
            failures.remove(partition);
        }
        if (duty != null && !isWanted) {
            return tryLeave(partition, duty);
        }
        boolean handsOver = duty != null && isAccepted && transfers.onDuty(duty, held.replica(), status);
        return isSettled && !handsOver && (duty == null || isAccepted);
    }

    /** Starts a halted replica again if that is safe and due. The successor of one that leaves may need it too. */
    private boolean tryRestart(int partition, HeldReplica held, Throwable fault) {
        if (held.noteHalt()) {
            failures.add(partition, "it has halted: " + UserData.reason(fault));
        }
        boolean restarts = failures.mayStart(partition) && held.mayRestartAfter(fault) && !replicas.isFatal(fault);
        if (restarts) {
            loadStored(partition);
        }
        return restarts;
    }

    /** A founding needs all its founders, so it begins again without one that is gone. Nothing has served yet. */
    private void abandonOtherFounders(int partition, Duty duty) throws IOException {
        Optional<HeldReplica> held = replicas.find(partition).filter(own -> own.awaitsOtherFounders(duty));
        if (held.isPresent()) {
            replicas.close(partition);
            if (held.get().awaitsOtherFounders(duty)) {
                replicas.delete(partition);
            }
        }
    }

    /** The permission of an autopilot to found is fixed, so a replica without a group restarts when that changes. */
    private Optional<HeldReplica> ensureRunning(int partition, boolean mayFound) {
        Optional<HeldReplica> running = replicas.find(partition);
        boolean isOutdated = running.filter(held -> held.mayFound() != mayFound)
                .map(HeldReplica::phase)
                .filter(phase -> phase == Standing.Phase.EMPTY || (mayFound && phase == Standing.Phase.FOUNDING))
                .isPresent();
        if (running.isPresent() && !isOutdated) {
            return running;
        }
        replicas.close(partition);
        if (failures.mayStart(partition)
                && starts < STARTS_PER_INTERVAL_MAX
                && (!mayFound || foundingsBelow(partition) < FOUNDINGS_MAX)) {
            starts++;
            loader.submit(partition, () -> startReplica(partition, mayFound));
        }
        return Optional.empty();
    }

    /** Only lower numbers count, so all founders of the lowest partition that is not ready start it. */
    private int foundingsBelow(int partition) {
        return inventory.unready().headSet(partition).size()
                + loader.pending().headSet(partition).size();
    }

    /** Rule 2: a node that knows of the founding takes part in no other, whatever a directory says. */
    private boolean mayFound(Duty duty) {
        NodeRecord record = store.record();
        return duty.getMayFound()
                && (duty.getPartition() == Names.DIRECTORY
                        ? !record.hasDirectory()
                        : !record.getFounded() && settings.autopilots().mayFound());
    }

    private void loadStored(int partition) {
        replicas.unload(partition);
        reportNotStarted(partition, failures.contains(partition));
        due.add(partition);
        loader.submit(partition, () -> startReplica(partition, false));
    }

    /** Runs on a lane of the loader. */
    private HeldReplica startReplica(int partition, boolean mayFound) throws IOException {
        HeldReplica held = replicas.start(partition, mayFound, () -> visitSoon(List.of(partition)));
        // Rule 10. During the founding no copy serves, so waiting for a better leader would only delay it.
        held.setMayLead(!store.record().getFounded());
        return held;
    }

    private List<ReplicaLoader.Result<HeldReplica>> takeLoaded() {
        List<ReplicaLoader.Result<HeldReplica>> results = loader.takeResults();
        for (ReplicaLoader.Result<HeldReplica> result : results) {
            int partition = result.partition();
            due.add(partition);
            if (result.failure() != null) {
                failures.add(partition, result.failure());
                // The start may have left data behind.
                reportNotStarted(partition, true);
            } else if (result.held() != null && replicas.add(partition, result.held())) {
                desired.applyAgain();
            }
        }
        return results;
    }

    private void reportNotStarted(int partition, boolean hasFailed) {
        Holding.Builder holding = Holding.newBuilder().setPartition(partition).setFailed(hasFailed);
        // Rule 2 needs to know which group has served.
        desired.presumedIdentity(partition)
                .ifPresent(served -> holding.setIdentity(served).setServes(true));
        inventory.put(holding.build());
    }

    /** Decides whether the replica serves, and notes it for the directory. Returns whether it is a ready member at rest. */
    private boolean observe(int partition, HeldReplica held, Status status) {
        Confirmation confirmed = store.confirmed().get(partition);
        long groupId = held.replica().identity().map(GroupIdentity::groupId).orElse(0L);
        // Rule 2: it serves only the group whose id the directory has stored.
        boolean isConfirmed = confirmed != null && confirmed.getGroupId() == groupId;
        held.setServes(partition == Names.DIRECTORY || (isConfirmed && !isReplaced() && !stopped.contains(partition)));
        Holding.Builder holding =
                held.describe(status).setFoundAtStart(store.foundAtStart().contains(partition));
        holding.setFailed(failures.contains(partition) && !holding.getReady());
        Duty duty = desired.duties().get(partition);
        boolean isVoter = holding.getStage() == Holding.Stage.MEMBER
                && status.membership().isVoter(PeerId.of(self));
        held.setReadable(isVoter && (duty == null || duty.getWantedList().contains(self)));
        if (duty != null && held.isForeignTo(duty)) {
            foreign.add(partition);
        } else {
            foreign.remove(partition);
        }
        // No listener is told when the autopilot gives up a step of an earlier list.
        boolean isInDoubt = duty != null && duty.getDoubt() != holding.getClearedDoubt();
        boolean isSettled = isVoter && holding.getReady() && holding.hasMembers() && groupId != 0 && !isInDoubt;
        inventory.put((holding.getLeads() ? holding : holding.clearMembers().clearEpoch()).build());
        return isSettled;
    }

    /** Deletes the copy if that is safe, and otherwise asks the members. Returns whether it is gone. */
    private boolean tryLeave(int partition, Duty duty) throws IOException {
        if (closeForDeletion(partition, duty)) {
            store.hold(store.record().getHeldList().stream().filter(other -> other != partition));
            replicas.delete(partition);
            // Rule 4: only now does the report lack the partition.
            inventory.remove(partition);
            failures.remove(partition);
            foreign.remove(partition);
            return true;
        } else if (!duty.getHoldersList().contains(self) && asked.add(partition)) {
            Packet.Builder question =
                    Packet.newBuilder().setLookup(Lookup.newBuilder().setPartition(partition));
            duty.getHoldersList().forEach(holder -> channel.send(PeerId.of(holder), question));
        }
        return false;
    }

    /** Returns whether the copy may be deleted. Its replica is closed then. */
    private boolean closeForDeletion(int partition, Duty duty) throws IOException {
        Located answer = answers.remove(partition);
        HeldReplica held = replicas.all().get(partition);
        if (held == null) {
            return answer != null && DeletionGuard.mayDelete(replicas.stored(partition), self, duty, answer);
        } else if (!DeletionGuard.mayDelete(held, duty, answer)) {
            return false;
        }
        replicas.close(partition);
        return DeletionGuard.mayDelete(held, duty, answer);
    }

    /** Waits for a deletion in progress, and for a limited time for starts. Then closes the replicas. */
    void close() {
        isClosed = true;
        lane.close();
        loader.close(LOAD_WAIT_NANOS);
        takeLoaded();
        replicas.closeAll();
    }
}
