// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime;

import io.consenso.ForeignText;
import io.consenso.LogPosition;
import io.consenso.Membership;
import io.consenso.Membership.Change;
import io.consenso.PeerId;
import io.consenso.SnapshotMeta;
import io.consenso.engine.EngineFactory;
import io.consenso.engine.MembershipCodec;
import io.consenso.runtime.internal.bootstrap.MemberAnswers;
import io.consenso.runtime.internal.core.log.GroupSetup;
import io.consenso.runtime.internal.core.log.StoredState;
import io.consenso.runtime.internal.history.commandlog.StoredHistory;
import io.consenso.runtime.internal.wire.Envelope;
import io.consenso.runtime.internal.wire.Headers;
import io.consenso.runtime.proto.Continuation;
import io.consenso.runtime.proto.GroupConfig;
import io.consenso.runtime.proto.Introduction;
import io.consenso.spi.Entry;
import io.consenso.spi.Frame;
import io.consenso.spi.Log;
import io.consenso.spi.Transport;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;

/**
 * Continues a group whose majority is lost for ever with one replica that still has its storage. The replica must not
 * run.
 *
 * <pre>{@code
 * try (Node node = Node.start(NettyTransport.bind(self, addresses), RocksStorage.at(directory))) {
 *     SurvivingReplica survivor = new SurvivingReplica(node, "counter", Raft.engine());
 *     System.out.println(survivor.check());
 *     survivor.continueAlone("alice");
 * }
 * }</pre>
 *
 * <p>Afterwards, start the replica as before. It is the only member of the group, and {@link
 * io.consenso.GroupAdmin#changeMembership} adds others. Former members that return belong to another group: the replica ignores them, and they ignore it.
 */
public final class SurvivingReplica {
    private static final long RETRY_NANOS = Duration.ofMillis(500).toNanos();
    private static final long WRITE_NANOS_MAX = Duration.ofSeconds(20).toNanos();
    private static final int ATTEMPTS = 10;
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(10);
    private static final long READ_BYTES = 1 << 20;

    private final Node node;
    private final String group;
    private final EngineFactory<?> engine;
    private final boolean asksOthers;

    /**
     * Selects the replica of this node.
     *
     * @param engine the protocol of the group, with the same options as before
     */
    public SurvivingReplica(Node node, String group, EngineFactory<?> engine) {
        this(node, group, engine, true);
    }

    /** @param asksOthers false if the caller has found out by itself which members are lost */
    SurvivingReplica(Node node, String group, EngineFactory<?> engine, boolean asksOthers) {
        this.asksOthers = asksOthers;
        this.node = node;
        this.group = group;
        this.engine = engine;
    }

    /**
     * What the replica has. If several replicas survive, continue with the one whose {@code last} entry has the highest
     * epoch, and among these the highest index.
     *
     * @param self the replica
     * @param members the members of the group according to this replica
     * @param running the other members that answer, or at whose address anything answers
     * @param last the last entry of the log
     * @param committedIndex all entries up to this one are committed. The later ones may be
     * @param missing how many of the later entries this replica lacks. Only Multi-Paxos has such gaps
     * @param refusal the reason why the replica cannot continue the group alone, if there is one
     */
    public record Report(
            PeerId self,
            Membership members,
            Set<PeerId> running,
            LogPosition last,
            long committedIndex,
            long missing,
            Optional<String> refusal) {
        /** Copies the set. */
        public Report {
            running = Set.copyOf(running);
        }

        /** Returns the report as text for the operator. */
        @Override
        public String toString() {
            List<String> lines = new ArrayList<>();
            lines.add("members now: " + members + "; "
                    + (running.isEmpty() ? "no other one answers" : new TreeSet<>(running) + " answer"));
            lines.add("members afterwards: [" + self + "]");
            lines.add("last entry: " + last.index() + " of epoch " + last.epoch());
            lines.add("known to be committed: " + (committedIndex > 0 ? "entries up to " + committedIndex : "none"));
            if (last.index() > committedIndex) {
                lines.add("the entries after " + committedIndex
                        + " are kept, although it is unknown whether they were acknowledged");
            }
            if (missing > 0) {
                lines.add(missing + " of these entries are missing here and will be lost");
            }
            lines.add("commands that were acknowledged after entry " + last.index() + " are lost");
            lines.add("If several replicas survive, check each of them. Take the one whose last entry has the highest "
                    + "epoch, then the highest number.");
            refusal.ifPresent(reason -> lines.add("refused: " + reason));
            return String.join("\n", lines);
        }
    }

    /**
     * The stored state of the replica.
     *
     * @param memberships the newest members in the log, and the ones before them. The change may be uncommitted
     */
    private record Stored(
            StoredState state, EngineFactory.Boot boot, Log log, long committedIndex, List<Membership> memberships) {
        Membership members() {
            return memberships.getFirst();
        }
    }

    /**
     * Verifies the snapshot and the log, then tries to reach the other members, for 5 to 15 seconds. Refuses if one of
     * them answers, or if {@linkplain Transport#probe anything} answers at one of their addresses. Changes nothing,
     * except that a group without data is created in the storage.
     *
     * @throws IllegalStateException if the replica runs on this node, or if it has never been a member of the group
     * @throws IllegalArgumentException if the group uses another engine or other settings
     * @throws IOException if the data is damaged or cannot be read, or if an address could not be tried
     */
    public Report check() throws IOException {
        node.acquire(group);
        try {
            return check(read());
        } finally {
            node.release(group);
        }
    }

    /**
     * Makes this replica the only member of the group, with one atomic write. All its entries are then committed. Returns
     * what the replica had before.
     *
     * @param author who has decided it. All later members store the name, and log it at each start
     * @throws IllegalStateException if {@link #check} refuses
     * @throws IOException if {@link #check} throws it, or if it is unknown whether the group was changed. Close the node
     *     and check again
     */
    public Report continueAlone(String author) throws IOException {
        return beginHistory(author, false);
    }

    /**
     * Does the same as {@link #continueAlone}, and also ends the former history. A former member that learns of this, from
     * a member of the new history or from the archive, halts and does not start again.
     */
    public Report takeOver(String author) throws IOException {
        return beginHistory(author, true);
    }

    private Report beginHistory(String author, boolean isTakeOver) throws IOException {
        node.acquire(group);
        try {
            Stored stored = read();
            Report report = check(stored);
            if (report.refusal().isPresent()) {
                throw new IllegalStateException(report.refusal().get());
            }
            write(stored, author, report, isTakeOver);
            return report;
        } finally {
            node.release(group);
        }
    }

    private Stored read() throws IOException {
        try {
            new StoredGroup(node.resources().storage(), group).verify();
            Optional<String> inFiles = StoredFiles.damage(node.resources().storage(), group);
            if (inFiles.isPresent()) {
                throw new IOException(inFiles.get());
            }
            return readLog();
        } catch (IOException | UncheckedIOException e) {
            throw new IOException("cannot read the data of " + node.self() + ": " + e.getMessage(), e);
        }
    }

    private Stored readLog() throws IOException {
        Log log = node.resources().storage().log(group);
        StoredState state = new StoredState(
                log.hardState(), node.self(), node.resources().storage().storageId(), engine.name());
        GroupConfig config = state.group()
                .orElseThrow(() ->
                        new IllegalStateException(node.self() + " has never been a member of group '" + group + "'"));
        Membership founders = GroupSetup.foundersOf(config);
        if (!engine.settings(founders).equals(config.getSettings())) {
            throw new IllegalArgumentException(
                    "the group uses " + ForeignText.line(config.getSettings()) + ", not " + engine.settings(founders));
        }
        EngineFactory.Boot boot = new EngineFactory.Boot(
                node.self(),
                state.peers()::isSelf,
                founders,
                node.resources().storage().snapshots(group).latest().map(stored -> stored.meta()),
                state.engine(),
                log,
                node.resources().host().random(),
                node.resources().host().nanoTime());
        long committed = engine.create(boot).poll().progress().commitIndex();
        return new Stored(state, boot, log, committed, memberships(boot, log));
    }

    private static List<Membership> memberships(EngineFactory.Boot boot, Log log) {
        Membership newest = boot.snapshot().map(SnapshotMeta::membership).orElse(boot.initial());
        Membership before = newest;
        long next = Math.max(boot.snapshot().map(SnapshotMeta::index).orElse(0L) + 1, log.firstIndex());
        while (next <= log.lastIndex()) {
            List<Entry> entries = log.entries(next, log.lastIndex() + 1, READ_BYTES);
            for (Entry entry : entries) {
                if (entry.kind() == Entry.Kind.MEMBERSHIP) {
                    before = newest;
                    newest = MembershipCodec.after(newest, entry.payload());
                }
                next = entry.index() + 1;
            }
        }
        return List.of(newest, before);
    }

    private Report check(Stored stored) throws IOException {
        Membership members = stored.members();
        MemberAnswers answers = new MemberAnswers(node.self(), members.index());
        Optional<String> refusal;
        if (!stored.boot().isIn(members)) {
            refusal = Optional.of(node.self() + " is not among the members " + members);
        } else if (members.isWitness(node.self())) {
            refusal = Optional.of(node.self() + " is a witness, which stores no commands");
        } else {
            refusal = asksOthers ? ask(stored, answers) : Optional.empty();
        }
        return new Report(
                node.self(),
                members,
                answers.running(),
                last(stored),
                stored.committedIndex(),
                missing(stored),
                refusal);
    }

    private static LogPosition last(Stored stored) {
        long last = stored.log().lastIndex();
        LogPosition snapshot =
                stored.boot().snapshot().map(SnapshotMeta::position).orElse(LogPosition.ZERO);
        return last > snapshot.index()
                ? new LogPosition(last, stored.log().epochAt(last).orElseThrow())
                : snapshot;
    }

    private static long missing(Stored stored) {
        Log log = stored.log();
        long missing = 0;
        for (long index = Math.max(stored.committedIndex() + 1, log.firstIndex()); index <= log.lastIndex(); index++) {
            missing += log.epochAt(index).isEmpty() ? 1 : 0;
        }
        return missing;
    }

    /** Asks the other members whether they run. Returns why the group must not be continued alone. */
    private Optional<String> ask(Stored stored, MemberAnswers answers) throws IOException {
        List<Runnable> offers = new ArrayList<>();
        try {
            stored.memberships()
                    .forEach(members -> offers.add(node.resources().addresses().offer(members)));
            return askAtAllAddresses(stored, answers);
        } finally {
            offers.forEach(Runnable::run);
        }
    }

    private Optional<String> askAtAllAddresses(Stored stored, MemberAnswers answers) throws IOException {
        Set<PeerId> others = new TreeSet<>();
        stored.memberships().forEach(members -> others.addAll(members.members().keySet()));
        others.remove(node.self());
        Set<PeerId> unknown = new TreeSet<>(others);
        unknown.removeAll(node.resources().transport().peers());
        if (!unknown.isEmpty()) {
            return Optional.of("the addresses of " + unknown + " are unknown, so they cannot be asked");
        }
        stored.state()
                .rival()
                .filter(node.resources().transport().peers()::contains)
                .ifPresent(others::add);
        askUntilAnswered(others, stored.state(), answers);
        if (answers.refusal().isPresent()) {
            return answers.refusal();
        }
        Set<PeerId> alive = answers.running();
        alive.add(node.self());
        boolean mayStart = stored.state().rival().isEmpty();
        if (mayStart && stored.memberships().stream().anyMatch(members -> canElect(members, alive))) {
            return Optional.of("the group is not lost: " + alive + " can elect a leader. Start " + node.self()
                    + " as usual. If there is still no leader, stop all replicas and check again");
        }
        return refusalOfAnyAnswer(others, answers);
    }

    /** A process that does not answer as a member may still be one, and may be part of a majority. */
    private Optional<String> refusalOfAnyAnswer(Set<PeerId> others, MemberAnswers answers) throws IOException {
        Map<PeerId, String> probed = node.resources().transport().probe(others, PROBE_TIMEOUT);
        Set<PeerId> answering = answers.heard();
        answering.retainAll(others);
        answering.addAll(probed.keySet());
        answers.addRunning(answering);
        if (answering.isEmpty()) {
            return Optional.empty();
        }
        String named = answering.stream()
                .map(peer -> probed.containsKey(peer) ? peer + " (" + probed.get(peer) + ")" : peer.value())
                .collect(Collectors.joining(", "));
        return Optional.of("something answers at the address of " + named + ", so the group may not be lost. "
                + "Stop all replicas, and whatever else listens there, and check again");
    }

    private void askUntilAnswered(Set<PeerId> others, StoredState state, MemberAnswers answers) {
        Frame hello = Envelope.frame(
                Envelope.prefix(Envelope.Kind.HELLO, state.storageId(), Envelope.ANY_STORAGE, state.version()),
                Frame.of(Headers.encode(Introduction.newBuilder()
                        .setMember(true)
                        .setGroup(state.group().orElseThrow())
                        .build())));
        node.resources().transport().subscribe(group, answers);
        try {
            for (int i = 0; i < ATTEMPTS && !answers.running().containsAll(others); i++) {
                others.forEach(peer -> node.resources().transport().send(group, peer, hello));
                node.resources().host().await(new CompletableFuture<>(), RETRY_NANOS);
            }
        } finally {
            node.resources().transport().unsubscribe(group);
        }
    }

    private boolean canElect(Membership members, Set<PeerId> alive) {
        List<Membership> deciding = new ArrayList<>(List.of(Membership.of(members.voters())));
        members.change().filter(Change::isDecided).ifPresent(change -> deciding.add(Membership.of(change.voters())));
        return deciding.stream()
                .allMatch(voters -> alive.stream().filter(voters::isVoter).count() >= engine.electionQuorum(voters));
    }

    private void write(Stored stored, String author, Report report, boolean isTakeOver) throws IOException {
        long storageId = node.resources().host().random().nextLong() | 1;
        Log.Batch change = engine.continueAlone(stored.boot(), storageId);
        Continuation.Builder continuation = Continuation.newBuilder()
                .setReplica(node.self().value())
                .setStorageId(storageId)
                .setLastIndex(report.last().index())
                .setAuthor(author)
                .setTimeMillis(node.resources().host().wallMillis());
        report.members().members().keySet().stream()
                .filter(peer -> !peer.equals(node.self()))
                .forEach(peer -> continuation.addLost(peer.value()));
        if (isTakeOver) {
            // Raft stores no commit index, but entries with a digest name an earlier entry that the leader had applied.
            long committed = Math.max(
                    report.committedIndex(), new StoredHistory(node.resources().storage(), group).committedIndex());
            continuation.setUncertainEntries(Math.max(0, report.last().index() - committed));
            continuation.addAllLostAddresses(continuation.getLostList().stream()
                    .map(peer -> report.members().member(PeerId.of(peer)).address())
                    .toList());
            continuation.addEndedHistories(stored.state().group().orElseThrow().getContinuationsList().stream()
                    .map(Continuation::getStorageId)
                    .reduce(0L, (_, later) -> later));
        }
        CompletableFuture<Void> written = new CompletableFuture<>();
        node.resources()
                .log()
                .write(
                        group,
                        stored.state().continueAlone(change, continuation.build()),
                        false,
                        () -> written.complete(null),
                        written::completeExceptionally);
        node.resources().host().await(written, WRITE_NANOS_MAX);
        if (!written.isDone()) {
            throw new IOException("the write has not ended; the disk may be full or may hang");
        }
        try {
            written.join();
        } catch (CompletionException e) {
            throw new IOException("the write failed: " + e.getCause(), e.getCause());
        }
    }
}
