// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.membership;

import io.consenso.ConsensusException;
import io.consenso.Membership;
import io.consenso.Membership.Change;
import io.consenso.Membership.Member;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.Version;
import io.consenso.engine.Engine;
import io.consenso.engine.EngineFactory;
import io.consenso.engine.MembershipChange;
import io.consenso.engine.Progress;
import io.consenso.runtime.internal.bootstrap.JoinHandshake;
import io.consenso.runtime.internal.core.log.FoundingRecord;
import io.consenso.runtime.internal.core.log.StoredState;
import io.consenso.runtime.internal.node.AddressBook;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.version.VersionAgreement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * The application's requests to change the members of the group. Loop lane only, except {@link #add}.
 *
 * <p>Before a process becomes a member, the leader asks it for its storage id. The log entry that adds the process
 * contains the id, so no member ever counts an answer from another storage.
 */
final class MembershipRequests {
    /** New members must fetch the state first, which can take long. */
    private static final long COMPLETION_NANOS_MAX = Duration.ofMinutes(10).toNanos();

    private final ReplicaContext context;
    private final StoredState stored;
    private final JoinHandshake joinHandshake;
    private final EngineFactory<?> engine;
    private final VersionAgreement versions;
    private final Supplier<Version> version;

    private Optional<Membership> lastMembers = Optional.empty();

    /** The index since which the members have only gained storage ids. No request fails because of such an entry. */
    private long sameSince;

    // Guarded by this.
    private final List<Request> requests = new ArrayList<>();
    private Optional<ConsensusException.Halted> closed = Optional.empty();

    /** A request that has not been answered. */
    static final class Request {
        private final Membership requested;
        private final Optional<PeerId> returning;
        private final boolean isForced;
        private final CompletableFuture<Membership> future;
        private final long beginsBeforeNanos;
        private boolean isInvited;
        private Set<PeerId> invited = Set.of();
        private boolean isSubmitted;
        private Optional<String> refusal = Optional.empty();
        private boolean isBegun;
        private Runnable withdrawAddresses = () -> {};

        /**
         * Creates a request.
         *
         * @param returning a member that the request removes because it has lost its storage; the change begins when the
         *     member runs with a new one
         * @param isForced whether the change begins although too few of the requested voters answer
         */
        Request(
                Membership requested,
                Optional<PeerId> returning,
                boolean isForced,
                CompletableFuture<Membership> future,
                long beginsBeforeNanos) {
            // The caller may have passed the current membership itself.
            this.requested = withStrippedAddresses(requested.withoutChange());
            this.returning = returning;
            this.isForced = isForced;
            this.future = future;
            this.beginsBeforeNanos = beginsBeforeNanos;
        }

        /** Removes white space around each address. A blank address stays, because an empty one has a meaning. */
        private static Membership withStrippedAddresses(Membership members) {
            SortedMap<PeerId, Member> details = new TreeMap<>(members.members());
            details.replaceAll((_, member) -> {
                String address = member.address();
                return new Member(
                        member.number(),
                        member.storageId(),
                        address.isBlank() ? address : address.strip(),
                        member.isWitness());
            });
            return new Membership(
                    members.index(),
                    members.voters(),
                    members.learners(),
                    Optional.empty(),
                    details,
                    members.numbered());
        }
    }

    MembershipRequests(
            ReplicaContext context,
            StoredState stored,
            JoinHandshake joinHandshake,
            EngineFactory<?> engine,
            VersionAgreement versions,
            Supplier<Version> version) {
        this.context = context;
        this.stored = stored;
        this.joinHandshake = joinHandshake;
        this.engine = engine;
        this.versions = versions;
        this.version = version;
    }

    /** Adds a request. Any thread. Throws if this replica has stopped, or if the engine cannot have these members. */
    synchronized void add(Request request) {
        if (closed.isPresent()) {
            throw closed.get();
        }
        try {
            engine.describe(request.requested);
        } catch (IllegalArgumentException e) {
            throw new ConsensusException.ChangeRefused("the settings do not fit these members: " + e.getMessage());
        }
        requests.add(request);
    }

    synchronized boolean isIdle() {
        return requests.isEmpty();
    }

    /** Returns whether the engine was asked for a change that has not ended. */
    synchronized boolean isSubmitted() {
        return requests.stream().anyMatch(request -> request.isSubmitted);
    }

    /** Passes requests to the engine when the storage ids of all new members are known. */
    synchronized void start(Engine<?> engine, Progress progress) {
        if (progress.role() != Role.LEADER || progress.successor().isPresent()) {
            return;
        }
        for (Request request : requests) {
            if (!request.isInvited) {
                request.isInvited = true;
                invite(request, progress);
            }
            inviteAgainIfForgotten(request, progress);
            if (!request.isBegun
                    && request.refusal.isEmpty()
                    && awaited(request, progress).isEmpty()) {
                if (!request.isSubmitted) {
                    request.refusal = request.returning
                            .flatMap(this::returnRefusal)
                            .or(() -> versions.refusal(version.get(), added(request, progress)))
                            .or(() -> this.engine.refusal(progress.membership(), request.requested));
                }
                if (request.refusal.isEmpty()) {
                    request.isSubmitted = true;
                    versions.mayJoin(added(request, progress), progress.membership());
                    engine.changeMembership(withStorageIds(request.requested, progress.membership()));
                }
            }
        }
    }

    private void invite(Request request, Progress progress) {
        request.refusal = request.returning
                .filter(peer -> peer.equals(context.self())
                        || (stored.peers().counted(peer) == FoundingRecord.NONE
                                && stored.record().isAgreed()))
                .map(peer -> "the group knows no lost storage of " + peer);
        if (request.refusal.isPresent()) {
            return;
        }
        try {
            request.withdrawAddresses = offerAddresses(request, progress.membership());
            request.invited = added(request, progress);
            request.returning.ifPresent(request.invited::add);
            request.invited.forEach(peer -> joinHandshake.invite(peer));
            // A voter may have failed a moment ago.
            versions.forgetReports();
        } catch (IllegalArgumentException e) {
            request.refusal = Optional.of("an address is invalid: " + e.getMessage());
        }
    }

    /**
     * Checks only the addresses that the request stores, so an invalid address in the log prevents no other change. The
     * address of a returning member is checked too, because it is stored again after the removal.
     */
    private Runnable offerAddresses(Request request, Membership current) {
        Map<PeerId, String> before = AddressBook.addressesIn(current);
        Map<PeerId, String> addresses = AddressBook.addressesIn(request.requested);
        Set<PeerId> checked = new TreeSet<>(addresses.keySet());
        checked.removeIf(peer -> request.requested.member(peer).address().equals(before.get(peer)));
        request.returning.ifPresent(peer -> {
            addresses.put(peer, before.getOrDefault(peer, ""));
            checked.add(peer);
        });
        return context.node().addresses().offer(addresses, checked);
    }

    /**
     * Asks new members again whose connection has ended after their answer. They may now run another build. Another
     * request may also have withdrawn the invitation.
     */
    private void inviteAgainIfForgotten(Request request, Progress progress) {
        if (request.isBegun || request.refusal.isPresent()) {
            return;
        }
        Set<PeerId> silent = request.isSubmitted ? Set.of() : versions.silent(added(request, progress));
        for (PeerId peer : request.invited) {
            if (!joinHandshake.isInvited(peer)
                    || (silent.contains(peer) && joinHandshake.answerOf(peer).isPresent())) {
                joinHandshake.invite(peer);
            }
        }
    }

    /** Returns why the storage of a member that has answered cannot be replaced; empty if it can. */
    private Optional<String> returnRefusal(PeerId peer) {
        return stored.peers().counts(peer, joinHandshake.answerOf(peer).orElseThrow())
                ? Optional.of(peer + " still uses the storage that the group knows")
                : Optional.empty();
    }

    private static Set<PeerId> added(Request request, Progress progress) {
        Set<PeerId> added = new TreeSet<>(request.requested.members().keySet());
        added.removeAll(progress.membership().members().keySet());
        return added;
    }

    /** Returns the processes that must answer before the change can begin. */
    private Set<PeerId> awaited(Request request, Progress progress) {
        Set<PeerId> awaited = unknown(request);
        awaited.addAll(missingForMajority(request, progress.membership()));
        return awaited;
    }

    /**
     * Returns the voters that are silent or have no vote yet, if the other ones could not decide alone. A late founder
     * cannot get its vote during a change, not even a forced one. A request that keeps the voters is a single entry.
     */
    private Set<PeerId> missingForMajority(Request request, Membership current) {
        Membership requested = request.requested;
        Set<PeerId> missing = request.isForced ? new TreeSet<>() : versions.silent(requested.voters());
        if (!requested.voters().equals(current.voters())) {
            requested.voters().stream()
                    .filter(peer -> storageOf(peer) == FoundingRecord.NONE)
                    .forEach(missing::add);
        }
        int needed = Math.max(engine.writeQuorum(requested), engine.electionQuorum(requested));
        return requested.voters().size() - missing.size() >= needed ? Set.of() : missing;
    }

    /**
     * Returns the processes whose storage is unknown: new members and a returning one that have not answered yet. A
     * founder may stay without an id only if the founding record is agreed, because no replica can then have noted an
     * id for it.
     */
    private Set<PeerId> unknown(Request request) {
        Set<PeerId> unknown = new TreeSet<>(request.requested.members().keySet());
        unknown.removeIf(peer -> storageOf(peer) != FoundingRecord.NONE
                || (stored.peers().isMember(peer) && stored.record().isAgreed()));
        request.returning.filter(peer -> joinHandshake.answerOf(peer).isEmpty()).ifPresent(unknown::add);
        return unknown;
    }

    private long storageOf(PeerId peer) {
        return stored.peers().isMember(peer)
                ? stored.peers().counted(peer)
                : joinHandshake.answerOf(peer).orElse(FoundingRecord.NONE);
    }

    private Membership withStorageIds(Membership requested, Membership current) {
        Membership known = StorageIds.added(current, this::storageOf);
        return StorageIds.replaced(
                requested,
                indexOf(requested, current),
                peer -> known.contains(peer) ? known.member(peer).storageId() : storageOf(peer));
    }

    /** Returns the index of the members from which the request counts as derived. */
    private long indexOf(Membership requested, Membership current) {
        return requested.index() >= sameSince && requested.index() < current.index()
                ? current.index()
                : requested.index();
    }

    /** Completes the requests that the last poll has decided. */
    synchronized void afterPoll(Progress progress, long nowNanos) {
        Membership members = progress.membership();
        if (!lastMembers.equals(Optional.of(members))
                && lastMembers
                        .filter(before -> StorageIds.areOnlyAdded(before, members))
                        .isEmpty()) {
            sameSince = members.index();
        }
        // Keeps the new object even if it is equal, because comparing an object with itself is fast.
        lastMembers = Optional.of(members);
        requests.removeIf(request -> isDecided(request, progress, nowNanos));
    }

    private boolean isDecided(Request request, Progress progress, long nowNanos) {
        Membership members = progress.membership();
        boolean isWanted = leadsTo(members, request.requested);
        if (isWanted && members.change().isEmpty() && members.index() <= progress.commitIndex()) {
            request.withdrawAddresses.run();
            joinHandshake.withdraw(request.invited);
            context.callbacks().complete(() -> request.future.complete(members));
            return true;
        }
        if (isWanted && !request.isBegun) {
            request.isBegun = true;
            joinHandshake.withdraw(request.invited);
            request.invited = Set.of();
        }
        long age = nowNanos - request.beginsBeforeNanos;
        Optional<ConsensusException> failure =
                request.isBegun ? failureAfterBegin(isWanted, age) : failureBeforeBegin(request, progress, age);
        failure.ifPresent(reason -> {
            request.withdrawAddresses.run();
            joinHandshake.withdraw(request.invited);
            context.callbacks().fail(request.future, reason);
        });
        return failure.isPresent();
    }

    /** Returns whether these members are the requested ones, or will be after the change in progress. */
    private static boolean leadsTo(Membership members, Membership requested) {
        Change goal = members.change().orElse(new Change(members.voters(), members.learners(), true));
        return goal.voters().equals(requested.voters())
                && goal.learners().equals(requested.learners())
                && requested.members().entrySet().stream()
                        .allMatch(wanted -> isSame(wanted.getValue(), members.member(wanted.getKey())));
    }

    private static boolean isSame(Member one, Member other) {
        return one.address().equals(other.address()) && one.isWitness() == other.isWitness();
    }

    private static Optional<ConsensusException> failureAfterBegin(boolean isWanted, long age) {
        if (!isWanted) {
            return Optional.of(new ConsensusException.OutcomeUnknown("another change has replaced this one"));
        }
        return age < COMPLETION_NANOS_MAX
                ? Optional.empty()
                : Optional.of(new ConsensusException.OutcomeUnknown(
                        "the change is still in progress, because the new members have not caught up"));
    }

    private Optional<ConsensusException> failureBeforeBegin(Request request, Progress progress, long age) {
        if (request.refusal.isPresent()) {
            return request.refusal.map(ConsensusException.ChangeRefused::new);
        }
        if (request.isSubmitted && (progress.role() != Role.LEADER || age >= 0)) {
            // The engine may have proposed the change. Then the next leader can complete it.
            return Optional.of(
                    new ConsensusException.OutcomeUnknown("the leader has not confirmed the change in time"));
        }
        if (progress.role() != Role.LEADER) {
            return Optional.of(new ConsensusException.NotLeader(
                    "only the leader can change the members: "
                            + progress.leader().map(PeerId::value).orElse("none is known"),
                    progress.leader()));
        }
        Membership requested = request.requested;
        Optional<String> refusal = MembershipChange.refusal(
                progress.membership(), StorageIds.at(requested, indexOf(requested, progress.membership())));
        if (refusal.isPresent()) {
            return refusal.map(ConsensusException.ChangeRefused::new);
        }
        Set<PeerId> silent = awaited(request, progress);
        return age < 0
                ? Optional.empty()
                : Optional.of(new ConsensusException.ChangeRefused(
                        silent.isEmpty()
                                ? "the leader could not begin the change in time"
                                : "no answer from " + silent
                                        + "; check their addresses and that they run, new members with join"));
    }

    /** Fails all requests and refuses new ones. */
    void close(ConsensusException.Halted reason) {
        List<Request> open;
        synchronized (this) {
            closed = Optional.of(reason);
            open = List.copyOf(requests);
            requests.clear();
        }
        open.forEach(request -> request.withdrawAddresses.run());
        open.forEach(request -> context.callbacks().fail(request.future, reason));
    }
}
