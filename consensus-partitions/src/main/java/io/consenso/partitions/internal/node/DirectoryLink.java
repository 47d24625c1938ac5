// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.partitions.internal.node;

import io.consenso.Bytes;
import io.consenso.ForeignText;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.Status;
import io.consenso.internal.advice.WaitLog.Advice;
import io.consenso.partitions.internal.base.Channel;
import io.consenso.partitions.internal.base.Names;
import io.consenso.partitions.internal.base.Settings;
import io.consenso.partitions.internal.base.WantedList;
import io.consenso.partitions.internal.directory.Controller;
import io.consenso.partitions.internal.directory.DirectoryMachine;
import io.consenso.partitions.proto.Hello;
import io.consenso.partitions.proto.Located;
import io.consenso.partitions.proto.NodeEntry;
import io.consenso.partitions.proto.NodeRecord;
import io.consenso.partitions.proto.NodeState;
import io.consenso.partitions.proto.Packet;
import io.consenso.partitions.proto.Reply;
import io.consenso.partitions.proto.Report;
import io.consenso.partitions.proto.SetIdentity;
import io.consenso.runtime.NodeAccess;
import io.consenso.spi.Host;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Finds the leader of the directory, reports to it, and passes its assignments to the agent. Runs the {@link Controller} while
 * this node is that leader. Lane of the channel only, unless stated otherwise.
 */
final class DirectoryLink {
    /** After this many intervals without a reply, the node looks for another leader. */
    private static final int MISSED_REPLIES_MAX = 3;

    /** During a long search, only each such round asks all nodes. */
    private static final int BROADCAST_PERIOD = 4;

    private static final int UNWANTED_MAX = 1_000;

    private final Settings settings;
    private final Channel channel;
    private final Host host;
    private final PeerId self;
    private final LocalStore store;
    private final LocalReplicas replicas;
    private final Agent agent;
    private final ListReader reader;
    private final LocalVersion version;
    private final Bootstrap bootstrap;
    private final HistoryGuard historyGuard;

    /** The nodes that have got a report in this interval. */
    private final Set<PeerId> tried = new HashSet<>();

    /** The last hello of each of the {@link #unwanted()} nodes. */
    private final Map<PeerId, Hello> unwanted = new TreeMap<>();

    private Optional<Leading> leading = Optional.empty();
    private volatile Optional<PeerId> leader = Optional.empty();
    private Optional<PeerId> foreignLeader = Optional.empty();
    private Reply last = Reply.getDefaultInstance();
    private CompletableFuture<Bytes> waking = CompletableFuture.completedFuture(Bytes.EMPTY);
    private long sequence;
    private long answered;
    private long assignmentVersion;
    private int missedReplies;
    private int searches;
    private volatile boolean isLongSilent;
    private volatile Optional<Advice> advice = Optional.of(Advice.expected("looks for the directory"));
    private volatile Optional<String> refusal = Optional.empty();
    private volatile Optional<String> historyAdvice = Optional.empty();

    private record Leading(HeldReplica held, long epoch, Controller controller) {}

    DirectoryLink(
            Settings settings,
            Channel channel,
            Host host,
            LocalStore store,
            LocalReplicas replicas,
            Agent agent,
            ListReader reader,
            LocalVersion version) {
        this.settings = settings;
        this.channel = channel;
        this.host = host;
        this.store = store;
        this.replicas = replicas;
        this.agent = agent;
        this.reader = reader;
        this.version = version;
        self = channel.transport().self();
        bootstrap = new Bootstrap(settings, self, store, agent);
        historyGuard = new HistoryGuard(settings, self.value(), store, replicas, agent);
        sequence = host.random().nextLong();
        answered = sequence;
    }

    /** Returns what the directory waits for, or why this node has none. Any thread. */
    Optional<Advice> advice() {
        return advice;
    }

    /** Returns a line about wanted nodes with another history or directory. Any thread. */
    Optional<String> historyAdvice() {
        return historyAdvice;
    }

    /** Returns why the directory does not accept this node. Any thread. */
    Optional<String> refusal() {
        return refusal;
    }

    /** Returns the leader of the directory, while it answers. Any thread. */
    Optional<PeerId> leader() {
        return leader;
    }

    /** Returns whether the directory has not answered for longer than an election takes. Any thread. */
    boolean isLongSilent() {
        return isLongSilent;
    }

    /**
     * Returns the nodes outside the list that have sent a hello since the last reply of the directory. They may hold
     * partitions.
     */
    Set<PeerId> unwanted() {
        return unwanted.keySet();
    }

    /** Returns whether this node follows a directory, or has heard of one. */
    boolean knowsDirectory() {
        return store.record().hasDirectory() || bootstrap.hasMetDirectory();
    }

    /** Returns whether a wanted node does not answer in the search for the directory. */
    boolean missesAnswers() {
        return bootstrap.missesAnswers(reader.get());
    }

    /** Returns whether the directory answers, and knows of a move that makes progress. */
    boolean isMoving() {
        return leader.isPresent() && last.getMoving();
    }

    Optional<Controller> controller() {
        return leading.map(Leading::controller);
    }

    void tick() {
        tried.clear();
        historyGuard.tick();
        compareHistories();
        updateController();
        controller().ifPresent(controller -> {
            controller.tick();
            List<String> silent = controller.silentNodes();
            sendHello(silent);
            if (!silent.isEmpty()) {
                wakeDirectory();
            }
        });
        if (++missedReplies > MISSED_REPLIES_MAX) {
            leader = Optional.empty();
            version.onNoLeader();
        }
        isLongSilent = missedReplies * settings.intervalNanos() > settings.graceNanos();
        leader.ifPresentOrElse(this::report, this::search);
    }

    void compareHistories() {
        evaluateHistories();
        sendHello(historyGuard.helloTargets(host.nanoTime()));
    }

    private void evaluateHistories() {
        historyGuard.evaluate(reader.get().members().keySet());
        historyAdvice = historyGuard.advice(host.nanoTime());
    }

    private void updateController() {
        // A replaced directory gets no controller. Its other nodes then miss their replies, send a hello to all wanted
        // nodes, and so hear of the restore.
        Optional<HeldReplica> held = replicas.find(Names.DIRECTORY).filter(_ -> !agent.isReplaced());
        Optional<Status> status = held.map(own -> own.replica().status())
                .filter(now -> now.role() == Role.LEADER && now.fault().isEmpty());
        if (leading.isPresent()
                && (status.isEmpty()
                        || status.get().epoch() != leading.get().epoch()
                        || !held.equals(Optional.of(leading.get().held())))) {
            leading.get().controller().close();
            leading = Optional.empty();
        }
        if (leading.isEmpty()
                && status.isPresent()
                && held.isPresent()
                && held.get().machine() instanceof DirectoryMachine machine) {
            leading = Optional.of(new Leading(
                    held.get(),
                    status.get().epoch(),
                    new Controller(settings, held.get().replica(), machine, channel.lane(), reader::get)));
        }
    }

    /** A sleeping directory does not notice that its leader is cut off, but missing reports and replies show it. */
    private void wakeDirectory() {
        if (waking.isDone()) {
            replicas.find(Names.DIRECTORY)
                    .filter(held -> held.replica().status().leader().isPresent())
                    .ifPresent(held -> waking = NodeAccess.wake(held.replica()));
        }
    }

    private void search() {
        wakeDirectory();
        WantedList list = reader.get();
        knownLeader().ifPresent(this::report);
        List<NodeEntry> directory = agent.desired().assignment().getDirectoryList();
        if (directory.isEmpty() || ++searches % BROADCAST_PERIOD == 0) {
            sendHello(list.members().keySet());
        }
        sendHello(directory.stream().map(node -> channel.connect(node).value()).toList());
        Advice awaited = bootstrap.proceed(list, hello().build(), unwanted.values(), host.nanoTime());
        advice = Optional.of(foreignLeader
                .map(other -> Advice.fault(other + " leads another directory than the one that " + self
                        + " follows. Check the wanted members. To join that one, which lacks the commands of this one,"
                        + " move the data of " + self + " aside"))
                .orElse(awaited));
    }

    private Optional<PeerId> knownLeader() {
        return leading.map(_ -> self)
                .or(() -> replicas.find(Names.DIRECTORY)
                        .flatMap(held -> held.replica().status().leader()))
                .or(() -> leader);
    }

    private NodeState.Builder state() {
        NodeRecord record = store.record();
        NodeState.Builder state = NodeState.newBuilder()
                .setLayout(settings.layout())
                .setCopies(settings.copies())
                .setVersion(version.describe())
                .setZone(settings.zone())
                .setAddress(channel.transport().address())
                .setList(reader.get().digest())
                .setFounded(record.getFounded())
                .setFilled(record.getFilled())
                .addAllLost(record.getLostList())
                .setHasAllCopies(agent.desired().hasAllCopies());
        agent.inventory().disk().describe(state);
        return record.hasDirectory() ? state.setDirectory(record.getDirectory()) : state;
    }

    private Hello.Builder hello() {
        Hello.Builder hello = bootstrap.describe(Hello.newBuilder().setState(state()));
        knownLeader().map(channel::entry).ifPresent(hello::setLeader);
        return historyGuard.describe(hello);
    }

    private void sendHello(Collection<String> nodes) {
        if (!nodes.isEmpty()) {
            Packet.Builder question = Packet.newBuilder().setHello(hello().setAskedAtNanos(host.nanoTime()));
            nodes.stream()
                    .map(PeerId::of)
                    .filter(node -> !node.equals(self))
                    .forEach(node -> channel.send(node, question));
        }
    }

    void onHello(PeerId from, Hello hello) {
        bootstrap.onHello(from.value(), hello);
        if (historyGuard.onHello(from.value(), hello, host.nanoTime())) {
            evaluateHistories();
        }
        if (hello.getKnowsDirectory()
                && !reader.get().members().containsKey(from.value())
                && unwanted.size() < UNWANTED_MAX) {
            unwanted.put(
                    channel.connect(Channel.entry(from.value(), hello.getState().getAddress())), hello);
        }
        if (!hello.getAnswer()) {
            Hello.Builder answer = hello().setAnswer(true).setAskedAtNanos(hello.getAskedAtNanos());
            channel.send(from, Packet.newBuilder().setHello(answer));
        }
        if (!hello.getLeader().getId().equals(from.value())) {
            leader = leader.filter(known -> !known.equals(from));
        }
        if (leader.isEmpty() && hello.hasLeader()) {
            report(channel.connect(hello.getLeader()));
        }
    }

    private void report(PeerId to) {
        if (tried.add(to)) {
            Inventory.Published own = agent.inventory().published();
            DiskUsage disk = agent.inventory().disk();
            long version = own.version() + disk.revision();
            Report.Builder report = Report.newBuilder()
                    .setSequence(++sequence)
                    .setTicket(last.getTicket())
                    .setState(state())
                    .setHoldingsVersion(version)
                    .setAssignmentVersion(assignmentVersion);
            if (leader.isPresent() && version != last.getHoldingsVersion()) {
                report.setHoldings(own.encode(channel, disk));
            }
            channel.send(to, Packet.newBuilder().setReport(report));
        }
    }

    void onReport(PeerId from, Report report) {
        updateController();
        if (leading.isPresent()) {
            Reply.Builder reply = leading.get().controller().onReport(from.value(), report);
            // This node cannot speak for the set of a directory that it has left.
            SetIdentity.Builder set =
                    store.isCurrentOrLater(reply.getDirectory()) ? SetIds.of(store.record()) : SetIdentity.newBuilder();
            reply.setSet(set.setDirectoryId(reply.getDirectory().getGroupId()));
            channel.send(from, Packet.newBuilder().setReply(reply));
        } else if (from.equals(self)) {
            leader = leader.filter(known -> !known.equals(self));
        } else {
            sendHello(List.of(from.value()));
        }
    }

    void onReply(PeerId from, Reply reply) {
        boolean isRecent = reply.getSequence() - answered > 0 && sequence - reply.getSequence() >= 0;
        if (!isRecent || !leader.orElse(from).equals(from)) {
            return;
        } else if (!store.isCurrentOrLater(reply.getDirectory()) || !SetIds.matches(store.record(), reply.getSet())) {
            // Without the ticket of this reply, the reports of this node have no effect there.
            foreignLeader = Optional.of(from);
            refusal = Optional.of(from + " leads another directory");
            return;
        }
        foreignLeader = Optional.empty();
        boolean isNewLeader = leader.isEmpty();
        answered = reply.getSequence();
        leader = Optional.of(from);
        last = reply.toBuilder().clearAssignment().build();
        missedReplies = 0;
        searches = 0;
        unwanted.clear();
        refusal = line(reply.getRefusal());
        advice = refusal.map(Advice::fault).or(() -> line(reply.getAdvice()).map(Advice::expected));
        version.onReply(reply);
        if (reply.hasAssignment()) {
            assignmentVersion = reply.getAssignmentVersion();
            agent.assign(Optional.of(reply.getDirectory()), reply.getSet().getId(), reply.getAssignment());
        }
        if (isNewLeader) {
            tried.remove(from);
            report(from);
        }
    }

    /** Returns whether calls may follow this answer. They leave the set only if a restore has replaced all its data. */
    boolean mayRouteBy(Located answer) {
        return answer.getSet().getId() == 0 || agent.isReplaced() || SetIds.matches(store.record(), answer.getSet());
    }

    private static Optional<String> line(String text) {
        return text.isEmpty() ? Optional.empty() : Optional.of(ForeignText.line(text));
    }
}
