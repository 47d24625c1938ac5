// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.membership;

import io.consenso.ForeignText;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.engine.EngineFactory;
import io.consenso.engine.Progress;
import io.consenso.runtime.internal.bootstrap.GroupFormation;
import io.consenso.runtime.internal.bootstrap.Handshakes;
import io.consenso.runtime.internal.bootstrap.Hello;
import io.consenso.runtime.internal.bootstrap.JoinHandshake;
import io.consenso.runtime.internal.bootstrap.Places;
import io.consenso.runtime.internal.core.log.ReplicaLog;
import io.consenso.runtime.internal.core.log.StoredState;
import io.consenso.runtime.internal.node.HealthProblems;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.proto.Place;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Runs a {@link StorageReplacement} on the leader for a voter that was started with {@code replaceLostStorage}. The
 * voter stores its {@link Place} and keeps asking, so a later leader adds the voter if this leader stops after the
 * removal. Loop lane only.
 *
 * <p>No leader can remove one of two voters. The {@link SurvivingVoter} continues alone, and adds the other voter
 * again.
 */
final class DiskReplacementRequests {
    private static final Logger LOG = ForeignText.logger("io.consenso.runtime.internal.member.ReplacementWishes");

    /** Exceeds the longest pause between two requests of a voter. */
    private static final long REQUEST_LASTS_NANOS = Duration.ofSeconds(20).toNanos();

    private final ReplicaContext context;
    private final StoredState stored;
    private final Handshakes handshakes;
    private final JoinHandshake joinHandshake;
    private final SurvivingVoter survivor;
    private final StorageReplacement.Changes changes;
    private final BooleanSupplier takeOver;

    /** Why the last attempt for a peer has failed. */
    private final Map<PeerId, String> failures = new ConcurrentHashMap<>();

    private final Map<PeerId, Attempt> attempts = new HashMap<>();

    /** The voter that this replica has invited without a leader, until it answers. */
    private @Nullable Returning invited;

    /** The voter that this replica has removed without a leader, until this replica leads. */
    private @Nullable Returning removed;

    private record Attempt(long storageId, CompletableFuture<?> result) {}

    private record Returning(PeerId peer, long storageId, Place place) {}

    /** @param takeOver begins to make this replica the only member, and returns whether it could */
    DiskReplacementRequests(
            ReplicaContext context,
            EngineFactory<?> engine,
            ReplicaLog log,
            GroupFormation formation,
            StorageReplacement.Changes changes,
            BooleanSupplier takeOver) {
        this.context = context;
        stored = log.stored();
        handshakes = formation.handshakes();
        joinHandshake = formation.joinHandshake();
        survivor = new SurvivingVoter(context, engine, log, formation.mismatches());
        this.changes = changes;
        this.takeOver = takeOver;
    }

    /**
     * Serves the request in a hello, if it has one.
     *
     * @param isChanging whether the engine was asked for a change that has not ended
     */
    void onHello(Hello hello, Progress progress, boolean isChanging) {
        Membership members = progress.membership();
        boolean isBusy = isBusy(members, isChanging);
        PeerId peer = hello.forwardedFor().orElse(hello.from());
        if (invited != null && joinHandshake.answerOf(invited.peer).isPresent()) {
            onAnswer(invited, progress);
        } else if (!members.contains(peer)) {
            if (hello.forwardedFor().isPresent() || hello.asksForReplacement()) {
                addAgain(peer, hello, progress, isBusy);
            }
        } else if (hello.forwardedFor().isEmpty() && hello.asksForReplacement() && hasOtherStorage(hello, members)) {
            replace(hello, progress, isBusy);
        }
    }

    private boolean isBusy(Membership members, boolean isChanging) {
        attempts.values().removeIf(attempt -> attempt.result.isDone());
        return isChanging || members.change().isPresent() || !attempts.isEmpty();
    }

    /** Adds the voter that this replica has removed on its own. */
    void proceed(Progress progress, boolean isChanging) {
        Returning voter = removed;
        if (voter != null && progress.role() == Role.LEADER) {
            removed = null;
            if (!progress.membership().contains(voter.peer) && !isBusy(progress.membership(), isChanging)) {
                add(voter, progress.membership());
            }
        }
    }

    private boolean hasOtherStorage(Hello request, Membership members) {
        return stored.peers().isOther(request.from(), request.storageId())
                || (members.index() == 0 && stored.record().isDisputed(request.from()));
    }

    private void replace(Hello request, Progress progress, boolean isBusy) {
        Membership members = progress.membership();
        PeerId peer = request.from();
        Attempt running = attempts.get(peer);
        // The change waits for the storage that is lost, so the new request must take its place.
        boolean isBeingAdded = !members.isVoter(peer)
                && members.change()
                        .filter(change -> !change.isDecided() && change.voters().contains(peer))
                        .isPresent();
        if (survivor.blocksWrites(peer, members)
                || (progress.leader().isEmpty() && survivor.blocksElections(peer, members))) {
            replaceWithoutLeader(request, progress);
        } else if (progress.role() != Role.LEADER || (running != null && running.storageId == request.storageId())) {
            return;
        } else if (survivor.blocksElections(peer, members)) {
            warn(
                    peer,
                    "the settings do not fit one voter less. While " + context.self() + " still leads, exchange " + peer
                            + " for a voter with another name, in one change");
        } else if (isBeingAdded || (members.isVoter(peer) && !isBusy)) {
            attempt(peer, request.storageId(), () -> new StorageReplacement(changes, peer).begin(members));
        } else if (running == null) {
            warn(peer, isBusy ? "another change of the members is in progress" : "it is no voter; call replaceStorage");
        }
    }

    /**
     * Invites the voter first. Its answer shows that the request is no late frame, and that it has stored its place.
     * So it is added again even if this replica crashes after the removal.
     */
    private void replaceWithoutLeader(Hello request, Progress progress) {
        PeerId peer = request.from();
        if (mayContinueAlone(peer, progress) && !joinHandshake.isInvited(peer)) {
            Place place = Places.offeredTo(peer, progress.membership()).orElseThrow();
            invited = new Returning(peer, request.storageId(), place);
            joinHandshake.invite(peer, progress.membership());
        }
    }

    private boolean mayContinueAlone(PeerId lost, Progress progress) {
        Optional<String> refusal = survivor.refusal(lost, progress);
        refusal.ifPresent(reason -> warn(lost, reason));
        return refusal.isEmpty()
                && progress.leader().isEmpty()
                && survivor.hasWaited(context.host().nanoTime());
    }

    private void onAnswer(Returning voter, Progress progress) {
        boolean isSameStorage = joinHandshake.answerOf(voter.peer).equals(OptionalLong.of(voter.storageId));
        joinHandshake.withdraw(Set.of(voter.peer));
        invited = null;
        if (!isSameStorage
                || !stored.peers().isOther(voter.peer, voter.storageId)
                || !mayContinueAlone(voter.peer, progress)) {
            return;
        }
        try {
            if (!takeOver.getAsBoolean()) {
                warn(voter.peer, context.self() + " must first repair or restore its own data");
            } else if (!voter.equals(removed)) {
                removed = voter;
                LOG.info(
                        "{}: continues alone until {} has its new storage, as its operator has asked",
                        context.name(),
                        voter.peer);
            }
        } catch (UnsupportedOperationException e) {
            warn(voter.peer, e.getMessage() + "; restore a backup");
        }
    }

    /**
     * The voter has no log, so it asks the founders and the members that have sent it a hello. They forward its request
     * to the leader.
     */
    private void addAgain(PeerId peer, Hello request, Progress progress, boolean isBusy) {
        Membership members = progress.membership();
        Place place = request.header().getPlace();
        if (!request.header().hasPlace() || Places.isGivenUp(place, members) || isBusy) {
            return;
        } else if (progress.role() != Role.LEADER) {
            progress.leader()
                    .filter(leader -> request.forwardedFor().isEmpty())
                    .ifPresent(leader -> handshakes.forwardReplacementRequest(leader, peer, place));
            return;
        }
        add(new Returning(peer, request.storageId(), place), members);
    }

    private void add(Returning voter, Membership members) {
        attempt(voter.peer, voter.storageId, () -> {
            String address = voter.place.getAddress();
            Membership requested = voter.place.getWitness()
                    ? members.withWitness(voter.peer, address)
                    : members.withVoter(voter.peer, address);
            return changes.change(requested, Optional.empty(), false);
        });
    }

    /** A request comes from another process, so one that would lead to invalid members must not halt this replica. */
    private void attempt(PeerId peer, long storageId, Supplier<CompletableFuture<Membership>> change) {
        try {
            onAttempt(peer, storageId, change.get());
        } catch (IllegalArgumentException e) {
            warn(peer, String.valueOf(e.getMessage()));
        }
    }

    private void onAttempt(PeerId peer, long storageId, CompletableFuture<Membership> replacement) {
        attempts.put(peer, new Attempt(storageId, replacement.whenComplete((members, failure) -> {
            if (failure == null) {
                failures.remove(peer);
                context.problems().clear(HealthProblems.Kind.PEER_MISSES_LOG, peer);
                LOG.info("{}: has replaced the lost storage of {}, as its operator has asked", context.name(), peer);
            } else {
                warn(peer, String.valueOf(failure.getMessage()));
            }
        })));
    }

    private void warn(PeerId peer, String reason) {
        String text = "cannot replace the lost storage of " + peer + " yet: " + reason;
        long endsAt = context.host().nanoTime() + REQUEST_LASTS_NANOS;
        context.problems()
                .report(
                        HealthProblems.Kind.PEER_MISSES_LOG,
                        peer,
                        text,
                        () -> context.host().nanoTime() < endsAt);
        if (!reason.equals(failures.put(peer, reason))) {
            LOG.warn("{}: {}", context.name(), text);
        }
    }
}
