// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.explore.check;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.engine.EngineFactory;
import io.consenso.engine.MembershipCodec;
import io.consenso.engine.Progress;
import io.consenso.engine.Ready;
import io.consenso.spi.Entry;
import io.consenso.testkit.engine.ForwardingEngine;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Watches the engines of one history. Reports the events that end a phase, before their messages leave. */
public final class ProtocolEvents {
    private final Consumer<String> events;
    private final Map<PeerId, Progress> latest = new HashMap<>();
    private final Set<String> reported = new HashSet<>();
    private final TreeSet<Long> noOps = new TreeSet<>();
    private final Set<Membership> uncommitted = new LinkedHashSet<>();
    private Membership committed;
    private Optional<Membership> atRaise = Optional.empty();
    private long commitIndex;
    private boolean hasHadLeader;

    public ProtocolEvents(Membership founders, Consumer<String> events) {
        this.committed = founders;
        this.events = events;
    }

    /** Returns the newest membership that any replica has known to be committed. */
    public Membership committed() {
        return committed;
    }

    /** Records that a state machine has been told of the newer version. */
    void versionRaised() {
        atRaise = Optional.of(membersAtRaise());
        once("version raised");
    }

    /** Returns the members when the version rose, or the committed ones until then. */
    public Membership membersAtRaise() {
        return atRaise.orElse(committed);
    }

    public boolean hasCommitted() {
        return commitIndex > 0;
    }

    public boolean hasHadLeader() {
        return hasHadLeader;
    }

    /** Returns the committed membership, and those that may still follow it because a replica has appended them. */
    public List<Membership> inPlay() {
        return Stream.concat(Stream.of(committed), uncommitted.stream()).toList();
    }

    /** Returns the result of the last poll of this replica's engine; empty if it never had one. */
    public Optional<Progress> progress(PeerId peer) {
        return Optional.ofNullable(latest.get(peer));
    }

    /** Treats all replicas as if they had never had an engine, because they must form the group again. */
    public void forgetReplicas() {
        latest.clear();
    }

    /** Reports an event unless it was reported before. */
    public void once(String event) {
        if (reported.add(event)) {
            events.accept(event);
        }
    }

    public <M> EngineFactory<M> watch(EngineFactory<M> factory) {
        return ForwardingEngine.around(factory, (boot, engine) -> new ForwardingEngine<M>(engine) {
            @Override
            public Ready<M> poll() {
                Ready<M> ready = super.poll();
                polled(boot.self(), ready);
                return ready;
            }
        });
    }

    /** All events of one poll end the same phase. */
    private void polled(PeerId peer, Ready<?> ready) {
        Progress now = ready.progress();
        Progress before = latest.put(peer, now);
        List<String> found = new ArrayList<>(0);
        if (before != null) {
            compare(peer, before, now, found);
        } else if (latest.size() == 1 && committed.voters().size() > 1) {
            found.add("founded");
        }
        if (now.role() == Role.LEADER) {
            hasHadLeader = true;
            ready.persist().entries().forEach(entry -> appended(entry, found));
        }
        committed(now, found);
        if (!found.isEmpty()) {
            events.accept(String.join(", ", found));
        }
    }

    private static void compare(PeerId peer, Progress before, Progress now, List<String> found) {
        if (now.role() == Role.LEADER && before.role() != Role.LEADER) {
            found.add(peer + " elected");
        } else if (now.role() == Role.CANDIDATE && now.epoch() > before.epoch()) {
            found.add(peer + " campaigns");
        }
        if (now.successor().isPresent() && before.successor().isEmpty()) {
            found.add(peer + " hands over");
        }
        if (now.fetch().isPresent() != before.fetch().isPresent()) {
            found.add(peer + (now.fetch().isPresent() ? " fetches a snapshot" : " ends its fetch"));
        }
    }

    private void appended(Entry entry, List<String> found) {
        if (entry.kind() == Entry.Kind.NOOP) {
            noOps.add(entry.index());
        } else if (entry.kind() == Entry.Kind.MEMBERSHIP && entry.index() > committed.index()) {
            Membership next = MembershipCodec.decode(entry.payload());
            if (uncommitted.add(next)) {
                found.add(next + " appended");
            }
        }
    }

    private void committed(Progress now, List<String> found) {
        Membership members = now.membership();
        if (members.index() > committed.index() && members.index() <= now.commitIndex()) {
            commit(members, found);
        }
        if (now.commitIndex() > commitIndex) {
            // A Raft leader reports only the newest membership of its log.
            if (members.index() > now.commitIndex() && now.role() == Role.LEADER) {
                uncommitted.stream()
                        .filter(earlier -> earlier.index() <= now.commitIndex())
                        .reduce((_, second) -> second)
                        .ifPresent(earlier -> commit(earlier, found));
            }
            commitIndex = now.commitIndex();
            Set<Long> passed = noOps.headSet(commitIndex, true);
            if (!passed.isEmpty()) {
                found.add("no-op committed");
                passed.clear();
            }
        }
    }

    private void commit(Membership members, List<String> found) {
        committed = members;
        uncommitted.removeIf(earlier -> earlier.index() <= members.index());
        found.add(members + " committed");
    }
}
