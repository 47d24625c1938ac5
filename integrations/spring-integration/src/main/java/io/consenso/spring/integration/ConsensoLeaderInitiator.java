// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.integration;

import io.consenso.ForeignText;
import io.consenso.coordination.service.Coordination;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.ApplicationEventPublisherAware;
import org.springframework.context.SmartLifecycle;
import org.springframework.integration.leader.Candidate;
import org.springframework.integration.leader.Context;
import org.springframework.integration.leader.DefaultCandidate;
import org.springframework.integration.leader.event.DefaultLeaderEventPublisher;
import org.springframework.integration.leader.event.LeaderEventPublisher;
import org.springframework.integration.support.SmartLifecycleRoleController;

/**
 * Enters a candidate into the election for its role, which is the {@link Coordination#leaderLatch} of that name.
 *
 * <p>When the candidate wins, the initiator publishes an {@code OnGrantedEvent} and calls {@link Candidate#onGranted}.
 * When the lease is lost, the candidate yields or the initiator stops, it calls {@link Candidate#onRevoked} and publishes
 * an {@code OnRevokedEvent}. Unless the lease was lost, the next leader is elected only after that. The candidate enters
 * the election again a second later.
 *
 * <p>All callbacks and events run in order on one thread of the initiator, and may block. {@code onGranted} is
 * interrupted when the leadership ends. So are the listeners of {@code OnGrantedEvent}, but after a yield or a stop they
 * first get five seconds to finish. If {@code onGranted} throws, the candidate yields. Other exceptions are only logged.
 *
 * <p>If the lease is lost and a call still blocks 200 ms later, other threads stop the endpoints of the role, call {@code
 * onRevoked} and publish the {@code OnRevokedEvent}. If the call was a listener of {@code OnGrantedEvent}, the {@code
 * OnRevokedEvent} is published again when it returns. If it was {@code onGranted}, {@code onRevoked} is called again.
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
    private volatile @Nullable ListableBeanFactory beans;
    private volatile long releaseNanos = TimeUnit.SECONDS.toNanos(5);
    private volatile boolean isAutoStartup = true;
    private volatile int phase = Integer.MAX_VALUE - 1_000;
    private volatile @Nullable Candidacy candidacy;

    /** Creates an initiator for an application that only listens to the events of this role. */
    public ConsensoLeaderInitiator(Coordination coordination, String role) {
        this(coordination, new DefaultCandidate(UUID.randomUUID().toString(), validRole(role)));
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
        beans = publisher instanceof ListableBeanFactory factory ? factory : null;
    }

    /**
     * Sets how long a stop waits until the group has released the leadership. After that, the release continues while the
     * {@link Coordination} is open. May be called at any time. Default: 5 seconds.
     */
    public void setReleaseTimeout(Duration timeout) {
        releaseNanos = Math.max(0, TimeUnit.NANOSECONDS.convert(timeout));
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
            LeaderCallbacks callbacks = new LeaderCallbacks(this, role, candidate, events, controllers());
            Candidacy next = new Candidacy(coordination, role, callbacks, () -> releaseNanos);
            next.startAfter(candidacy);
            candidacy = next;
        }
    }

    /** Returns the controllers that get the events. */
    private List<SmartLifecycleRoleController> controllers() {
        ListableBeanFactory factory = beans;
        return factory == null || !events.equals(applicationEvents)
                ? List.of()
                : List.copyOf(BeanFactoryUtils.beansOfTypeIncludingAncestors(
                                factory, SmartLifecycleRoleController.class, false, false)
                        .values());
    }

    /**
     * Leaves the election. Waits up to 20 seconds for the callbacks and for the release of the leadership, and then
     * releases it anyway. A callback that calls this method does not wait.
     */
    @Override
    public void stop() {
        beginStop().ifPresent(Candidacy::awaitEnd);
    }

    /** Stops like {@link #stop()}, but returns at once. So the initiators of a context share one deadline. */
    @Override
    public void stop(Runnable callback) {
        beginStop().ifPresentOrElse(stopped -> stopped.afterEnd(callback), callback);
    }

    private synchronized Optional<Candidacy> beginStop() {
        Optional<Candidacy> running = Optional.ofNullable(candidacy).filter(current -> !current.isStopped());
        running.ifPresent(Candidacy::stop);
        return running;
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
