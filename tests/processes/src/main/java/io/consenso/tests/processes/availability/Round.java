// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.availability;

import io.consenso.ConsensusException;
import io.consenso.GroupCalls;
import io.consenso.testkit.history.Operation.Kind;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;

/** The requests of all clients in one history of the group, to lists of their own. Thread-safe. */
final class Round {
    private static final int LISTS = 4;

    private final Lists lists;
    private final Acknowledgements acknowledgements;
    private final Audit audit = new Audit(500_000);
    private final List<String> names;
    private final AtomicReference<Optional<String>> wrong = new AtomicReference<>(Optional.empty());
    private volatile boolean isCreated;
    private volatile String lastFailure = "none";
    private volatile long lostSinceNanos = Long.MAX_VALUE;
    private volatile Set<Long> replicated = Set.of();

    Round(Lists lists, Acknowledgements acknowledgements) {
        this.lists = lists;
        this.acknowledgements = acknowledgements;
        String run = UUID.randomUUID().toString().substring(0, 8);
        names = IntStream.range(0, LISTS).mapToObj(i -> "load-" + run + "-" + i).toList();
    }

    /** Sends one request to any list, and waits for its result. Until the lists exist, only client 0 does anything. */
    void step(int client, GroupCalls group, Kind kind) throws InterruptedException {
        try {
            if (!isCreated && client == 0) {
                lists.create(group, names);
                isCreated = true;
            }
            if (isCreated) {
                request(client, group, kind);
            }
        } catch (ExecutionException e) {
            lastFailure = String.valueOf(e.getCause());
            if (!(e.getCause() instanceof ConsensusException) || e.getCause() instanceof ConsensusException.Rejected) {
                report("a request fails with " + e.getCause());
            }
        } catch (RuntimeException e) {
            report(e.toString());
        }
    }

    private void request(int client, GroupCalls group, Kind kind) throws ExecutionException, InterruptedException {
        String name = names.get(ThreadLocalRandom.current().nextInt(LISTS));
        long begunNanos = System.nanoTime();
        long id = audit.begin(client, name, kind);
        try {
            audit.answered(id, kind == Kind.COMMAND ? lists.append(group, name, id) : lists.length(group, name));
        } catch (ExecutionException e) {
            if (e.getCause() instanceof ConsensusException failure) {
                audit.failed(id, failure);
            }
            throw e;
        }
        if (kind == Kind.COMMAND) {
            acknowledgements.add(client, begunNanos, System.nanoTime());
        }
        if (begunNanos >= lostSinceNanos) {
            report("client " + client + " got an answer for " + name + " while the majority is lost");
        }
    }

    private void report(String finding) {
        wrong.updateAndGet(first -> first.or(() -> Optional.of(finding)));
    }

    /** Throws {@link IllegalStateException} with the first answer that was wrong in itself. */
    void requireNoWrongAnswer() {
        Objects.requireNonNull(wrong.get()).ifPresent(finding -> {
            throw new IllegalStateException(finding);
        });
    }

    String lastFailure() {
        return lastFailure;
    }

    Set<Long> acknowledged() {
        return audit.acknowledged();
    }

    /** Notes that every member has these writes, so that they must survive the loss of the majority. */
    void replicated(Set<Long> writes) {
        replicated = writes;
    }

    /** From now on, any answer to a new request is wrong. */
    void loseMajority() {
        lostSinceNanos = Math.min(lostSinceNanos, System.nanoTime());
    }

    boolean isLost() {
        return lostSinceNanos != Long.MAX_VALUE;
    }

    Map<String, List<Long>> read(GroupCalls group) throws ExecutionException, InterruptedException {
        if (!isCreated) {
            throw new IllegalStateException("nothing was written; the last failure: " + lastFailure);
        }
        Map<String, List<Long>> content = new TreeMap<>();
        for (String name : names) {
            content.put(name, lists.tokens(group, name));
        }
        return content;
    }

    /** Checks all requests against the content after the last one. Returns how many writes were lost with the majority. */
    int check(Map<String, List<Long>> content) {
        requireNoWrongAnswer();
        return audit.check(content, isLost() ? replicated : audit.acknowledged());
    }
}
