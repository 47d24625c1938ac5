// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.partitions.internal.node;

import io.consenso.Bytes;
import io.consenso.FeedHandler;
import io.consenso.ForeignText;
import io.consenso.Health;
import io.consenso.PeerId;
import io.consenso.autopilot.WantedMembers;
import io.consenso.client.ClientOptions;
import io.consenso.internal.advice.FixedList;
import io.consenso.internal.advice.WaitLog;
import io.consenso.internal.version.VersionCeilings;
import io.consenso.partitions.internal.base.Channel;
import io.consenso.partitions.internal.base.Lanes;
import io.consenso.partitions.internal.base.Names;
import io.consenso.partitions.internal.base.Settings;
import io.consenso.partitions.internal.load.CheckedFactory;
import io.consenso.partitions.internal.route.OwnReplicas;
import io.consenso.partitions.internal.route.Router;
import io.consenso.partitions.proto.Packet;
import io.consenso.runtime.Node;
import io.consenso.runtime.NodeAccess;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.spi.Host;
import io.consenso.spi.Surroundings;
import io.consenso.spi.Transport;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/** Connects the parts that run on each node, and ends them. Thread-safe. */
public final class PartitionNode {
    private static final Logger LOG = ForeignText.logger(PartitionNode.class);
    private static final long QUIET_NANOS = Duration.ofSeconds(6).toNanos();

    private final String name;

    private final String self;
    private final Host host;
    private final NodeAccess access;
    private final LocalStore store;
    private final LocalReplicas replicas;
    private final Channel channel;
    private final ListReader reader;
    private final Agent agent;
    private final Runnable removeCeiling;
    private final Runnable restoreBudget;
    private final DirectoryLink link;
    private final Lookups lookups;
    private final WaitLog waits;
    private final LeaderLog leaders;
    private final NodeHealth health;
    private final RolloutWatch rollout;
    private final Router router;
    private final AtomicBoolean isClosing = new AtomicBoolean();
    private final Drain drain;
    private volatile boolean isClosed;

    private PartitionNode(Settings settings, CheckedFactory factory, Node node, WantedMembers wanted)
            throws IOException {
        self = node.self().value();
        name = settings.names().set() + "/" + self;
        host = node.host();
        access = new NodeAccess(node);
        // Only the directory can move copies away from full disks.
        access.exemptFromReserve(settings.group(Names.DIRECTORY));
        store = new LocalStore(settings, access, node.self());
        leaders = new LeaderLog(name);
        replicas = new LocalReplicas(settings, factory, node, access, leaders);
        channel = new Channel(
                node.transport(), host.lane(settings.names().set() + "-partitions"), settings.names(), true);
        reader = new ListReader(settings, wanted, node, replicas::addNode);
        agent = new Agent(settings, node, channel, store, replicas);
        LocalVersion version = new LocalVersion(settings);
        removeCeiling = VersionCeilings.add(node, version);
        link = new DirectoryLink(settings, channel, host, store, replicas, agent, reader, version);
        drain = new Drain(settings, host, self, store, agent, reader);
        lookups = new Lookups(channel, store, replicas, agent, reader, link);
        waits = new WaitLog(LOG, name, Level.INFO, QUIET_NANOS, settings.intervalNanos());
        health = new NodeHealth(
                settings, self, store, replicas, agent, link, factory, advice -> waits.text(advice, host.nanoTime()));
        rollout = new RolloutWatch(settings, node, store, link, health);
        ReplicaOptions options = settings.replicas();
        router = new Router(
                channel,
                host,
                new ClientOptions(
                        options.requestTimeout(),
                        options.sessionTtl(),
                        options.pendingCommandsMax(),
                        options.pendingBytesMax()),
                settings.count(),
                new Own(),
                node.budget());
        restoreBudget = access.enlargeBudget();
    }

    public static PartitionNode start(Settings settings, CheckedFactory factory, Node node, WantedMembers wanted)
            throws IOException {
        if (wanted instanceof FixedList) {
            ListReader.requireNoStandby(wanted.read());
        }
        PartitionNode started = new PartitionNode(settings, factory, node, wanted);
        try {
            // First the replicas: a node that answered before would seem to have no data.
            started.agent.start();
            started.channel.listenToNodes(started.new FromNodes());
            Transport transport = started.channel.transport();
            if (settings.replicas().servesClients() || transport.authenticates()) {
                started.channel.listenToClients((from, packet) -> {
                    if (settings.replicas().servesClients() || transport.isAdministrator(from)) {
                        started.onQuestion(from, packet);
                    }
                });
            }
        } catch (Throwable t) {
            started.end();
            throw t;
        }
        // The copies wait for this, and the first tick may come before the list.
        var _ = started.reader
                .readNow()
                .thenRun(() -> started.channel.lane().defer(() -> Lanes.runLogged(started.link::compareHistories)));
        started.reader.start();
        Lanes.repeat(started.channel.lane(), settings.intervalNanos(), started::tick);
        return started;
    }

    public Router router() {
        return router;
    }

    /** Runs a named consumer in all these partitions, or throws and runs it in none. */
    public void consume(List<Integer> partitions, String consumer, FeedHandler<Bytes> handler) {
        if (isClosed) {
            throw Router.closed();
        }
        agent.consume(partitions, consumer, handler);
    }

    public Health health() {
        if (isClosed) {
            return new Health(false, Optional.of("closed"));
        }
        Health copies = health.health();
        return copies.isReady() ? router.health() : copies;
    }

    public boolean awaitsFounding() {
        return rollout.awaitsFounding() && health().isLive();
    }

    public Optional<String> advice() {
        return health.advice();
    }

    public Optional<Replica> directory() {
        return replicas.find(Names.DIRECTORY).map(HeldReplica::replica);
    }

    /** Returns the replicas that serve, by partition. */
    public SortedMap<Integer, Replica> replicas() {
        SortedMap<Integer, Replica> serving = new TreeMap<>();
        replicas.all().tailMap(0).forEach((partition, held) -> {
            if (held.serves()) {
                serving.put(partition, held.replica());
            }
        });
        return Collections.unmodifiableSortedMap(serving);
    }

    private void tick() {
        Lanes.runLogged(() -> agent.inventory().disk().tick(access, replicas.all()));
        link.tick();
        rollout.tick();
        waits.update(health.awaited(), host.nanoTime());
        leaders.tick(host.nanoTime());
        drain.setMoving(link.isMoving());
    }

    /** Returns true when the copies have moved, and false if this node is wanted. */
    public boolean drain(long limitNanos) throws TimeoutException, InterruptedException {
        Drain.State state = isClosed ? drain.state() : awaitDrain(limitNanos);
        if (state != Drain.State.HAS_COPIES) {
            return state == Drain.State.DRAINED;
        } else if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        throw new TimeoutException(name + " still has copies: " + whyNotDrained());
    }

    private Drain.State awaitDrain(long limitNanos) {
        return drain.await(
                limitNanos, () -> LOG.info("{}: is not wanted any more, and stops when its copies have moved", name));
    }

    private String whyNotDrained() {
        return advice().orElse("they need more time")
                + ". Keep the data of this node, and run it until they have moved";
    }

    public void close() {
        Surroundings.runOnPlatformThread(host, () -> {
            if (isClosing.compareAndSet(false, true)) {
                if ((drain.hasJustGivenUp() ? drain.state() : awaitDrain(Long.MAX_VALUE)) == Drain.State.HAS_COPIES) {
                    LOG.warn("{}: stops before its copies have moved: {}", name, whyNotDrained());
                }
                end();
            }
        });
    }

    private void end() {
        isClosed = true;
        drain.close();
        router.close();
        restoreBudget.run();
        channel.close();
        channel.lane().close();
        reader.close();
        agent.close();
        removeCeiling.run();
    }

    /** Takes the packets that a remote client may send. */
    private void onQuestion(PeerId from, Packet packet) {

        switch (packet.getContentCase()) {
            case LOOKUP -> lookups.onLookup(from, packet.getLookup());
            case PLACEMENT_QUERY -> lookups.onPlacementQuery(from, packet.getPlacementQuery());
            case PAUSE_REQUEST ->
                lookups.onPauseRequest(
                        from, packet.getPauseRequest(), channel.transport().mayAdminister(from));
            // Only nodes may send these.
            case HELLO, REPORT, REPLY, LOCATED, PLACEMENT_REPLY, CONTENT_NOT_SET -> {}
        }
    }

    private final class FromNodes implements Channel.Handler {
        @Override
        public void onPacket(PeerId from, Packet packet) {
            replicas.addNode(from);
            switch (packet.getContentCase()) {
                case HELLO -> link.onHello(from, packet.getHello());
                case REPORT -> link.onReport(from, packet.getReport());
                case REPLY -> link.onReply(from, packet.getReply());
                case LOCATED -> {
                    agent.onLocated(packet.getLocated());
                    if (link.mayRouteBy(packet.getLocated())) {
                        router.onPacket(from, packet);
                    }
                }
                case PLACEMENT_REPLY -> {
                    if (packet.getPlacementReply().getOrigin().isEmpty()) {
                        router.onPacket(from, packet);
                    } else {
                        lookups.passOn(packet.getPlacementReply());
                    }
                }
                case PAUSE_REQUEST -> lookups.onPauseRequest(from, packet.getPauseRequest(), true);
                case LOOKUP, PLACEMENT_QUERY -> onQuestion(from, packet);
                case CONTENT_NOT_SET -> {}
            }
        }
    }

    private final class Own implements OwnReplicas {
        @Override
        public Optional<Replica> readable(int partition) {
            return replicas.find(partition).filter(HeldReplica::isReadable).map(HeldReplica::replica);
        }

        @Override
        public Optional<Replica> serving(int partition) {
            return replicas.find(partition).filter(HeldReplica::serves).map(HeldReplica::replica);
        }

        @Override
        public Optional<String> explainSilence() {
            String cause = store.record().getFounded()
                    ? "its copies are down, cut off or still starting"
                    : "the partitions are not founded, or this node has not joined them yet";
            return Optional.of(cause + advice().map(text -> "; " + text).orElse(""));
        }

        @Override
        public void consume(int partition, String consumer, FeedHandler<Bytes> handler) {
            PartitionNode.this.consume(List.of(partition), consumer, handler);
        }

        @Override
        public void send(String group, Bytes frame) {
            access.sendToReplica(group, frame);
        }

        @Override
        public void receive(String group, @Nullable Consumer<Bytes> client) {
            access.receiveFromReplica(group, client);
        }
    }
}
