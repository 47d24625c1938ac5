// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.integration;

import io.consenso.ForeignText;
import io.consenso.coordination.service.Coordination;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.ApplicationEventPublisherAware;
import org.springframework.context.SmartLifecycle;
import org.springframework.integration.leader.Candidate;
import org.springframework.integration.leader.Context;
import org.springframework.integration.leader.DefaultCandidate;
import org.springframework.integration.leader.event.DefaultLeaderEventPublisher;
import org.springframework.integration.leader.event.LeaderEventPublisher;

/**
 * Enters a candidate into the election for its role, which is the {@link Coordination#leaderLatch} of that name.
 *
 * <p>When the candidate wins, the initiator publishes an {@code OnGrantedEvent} and calls {@link Candidate#onGranted}.
 * When the lease is lost, the candidate yields or the initiator stops, it calls {@link Candidate#onRevoked} and publishes
 * an {@code OnRevokedEvent}. Unless the lease was lost, the next leader is elected only after that. The candidate enters
 * the election again a second later.
 *
 * <p>All callbacks and events run in order on one thread of the initiator, and may block. {@code onGranted} is
 * interrupted when the leadership ends. If it throws, the candidate yields. Other exceptions are only logged.
 *
 * <p>Thread-safe. Call the setters before {@link #start}.
 */
public final class ConsensoLeaderInitiator implements SmartLifecycle, DisposableBean, ApplicationEventPublisherAware {
    private static final int ROLE_BYTES_MAX = 256;

    private final Coordination coordination;
    private final Candidate candidate;
    private final String role;
    private final DefaultLeaderEventPublisher applicationEvents = new DefaultLeaderEventPublisher();
    private final Context context = new CurrentContext();
    private volatile LeaderEventPublisher events = applicationEvents;
    private volatile boolean isAutoStartup = true;
    private volatile int phase = Integer.MAX_VALUE - 1_000;
    private volatile @Nullable Candidacy candidacy;

    /** Creates an initiator for an application that only listens to the events of this role. */
    public ConsensoLeaderInitiator(Coordination coordination, String role) {
        this(coordination, new DefaultCandidate(null, validRole(role)));
    }

    /**
     * Creates an initiator on a client, which the caller closes after it has stopped the initiator.
     *
     * @throws IllegalArgumentException if the role is blank or has more than 256 bytes in UTF-8
     */
    public ConsensoLeaderInitiator(Coordination coordination, Candidate candidate) {
        this.coordination = Objects.requireNonNull(coordination, "coordination");
        this.candidate = Objects.requireNonNull(candidate, "candidate");
        role = validRole(candidate.getRole());
    }

    private static String validRole(String role) {
        if (Objects.requireNonNull(role, "role").isBlank()
                || role.getBytes(StandardCharsets.UTF_8).length > ROLE_BYTES_MAX) {
            throw new IllegalArgumentException("a role must not be blank, and may have at most " + ROLE_BYTES_MAX
                    + " bytes in UTF-8: " + ForeignText.quoted(role));
        }
        return role;
    }

    /** Sets what publishes the events. Default: the application context, if this is a bean. */
    public void setLeaderEventPublisher(LeaderEventPublisher publisher) {
        events = Objects.requireNonNull(publisher, "publisher");
    }

    @Override
    public void setApplicationEventPublisher(ApplicationEventPublisher publisher) {
        applicationEvents.setApplicationEventPublisher(publisher);
    }

    /** Sets whether the application context starts the initiator. Default: true. */
    public void setAutoStartup(boolean autoStartup) {
        isAutoStartup = autoStartup;
    }

    @Override
    public boolean isAutoStartup() {
        return isAutoStartup;
    }

    /** Sets the phase. Default: {@code Integer.MAX_VALUE - 1000}, so it starts after the endpoints and stops first. */
    public void setPhase(int phase) {
        this.phase = phase;
    }

    @Override
    public int getPhase() {
        return phase;
    }

    /**
     * Returns a context that always refers to the current leadership. That of a callback or an event refers to one
     * leadership: after its end, it never leads again.
     */
    public Context getContext() {
        return context;
    }

    /** Returns the fencing token while the candidate leads. It is larger than those of all earlier leaders. */
    public OptionalLong token() {
        Candidacy.Term term = term();
        return term != null && term.isLeader() ? OptionalLong.of(term.token()) : OptionalLong.empty();
    }

    private Candidacy.@Nullable Term term() {
        Candidacy current = candidacy;
        return current == null ? null : current.term();
    }

    /** Enters the election and returns at once. A stopped initiator can start again. */
    @Override
    public synchronized void start() {
        if (!isRunning()) {
            Candidacy next = new Candidacy(coordination, role, new LeaderCallbacks(this, role, candidate, events));
            next.startAfter(candidacy);
            candidacy = next;
        }
    }

    /**
     * Leaves the election. Waits up to 20 seconds for the callbacks and for the release of the leadership, and then
     * releases it anyway. A callback that calls this method does not wait.
     */
    @Override
    public void stop() {
        Candidacy stopped;
        synchronized (this) {
            stopped = candidacy;
            if (stopped == null || stopped.isStopped()) {
                return;
            }
            stopped.stop();
        }
        stopped.awaitEnd();
    }

    @Override
    public boolean isRunning() {
        Candidacy current = candidacy;
        return current != null && !current.isStopped();
    }

    @Override
    public void destroy() {
        stop();
    }

    private final class CurrentContext implements Context {
        @Override
        public boolean isLeader() {
            return token().isPresent();
        }

        @Override
        public void yield() {
            Candidacy.Term term = term();
            if (term != null) {
                term.yield();
            }
        }

        @Override
        public String getRole() {
            return role;
        }
    }
}
