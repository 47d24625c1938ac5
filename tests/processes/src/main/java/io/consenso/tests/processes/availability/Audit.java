// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.availability;

import static io.consenso.tests.processes.cluster.Checks.require;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.testkit.history.History;
import io.consenso.testkit.history.Linearizability;
import io.consenso.testkit.history.Model;
import io.consenso.testkit.history.Operation;
import io.consenso.testkit.history.Operation.Kind;
import io.consenso.testkit.history.Operation.Outcome;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Records the requests to lists that only grow, in one history of a group, and checks them. The id of a write is its token. Each
 * check throws {@link IllegalStateException} with what is wrong. Thread-safe.
 */
public final class Audit {
    private static final Bytes APPEND = Bytes.ofUtf8("append");
    private static final Bytes LENGTH = Bytes.ofUtf8("length");

    private final long originNanos = System.nanoTime();
    private final History history = new History(() -> System.nanoTime() - originNanos);

    private final int requestsMax;

    /** The longest content that a read of each list has returned. */
    private final Map<String, List<Long>> longestReads = new HashMap<>();

    public Audit(int requestsMax) {
        this.requestsMax = requestsMax;
    }

    /** The state of a list is its length. */
    private static final class Lengths implements Model<Long> {
        @Override
        public Long initial() {
            return 0L;
        }

        @Override
        public Step<Long> step(Long length, Operation operation) {
            long next = operation.kind() == Kind.COMMAND ? length + 1 : length;
            return Step.of(next, reply(next));
        }
    }

    private static Bytes reply(long length) {
        return Bytes.ofUtf8(Long.toString(length));
    }

    /** Records that a request begins, and returns its id. */
    public synchronized long begin(int client, String list, Kind kind) {
        require(history.size() < requestsMax, "more than " + requestsMax + " requests; pause for longer");
        return kind == Kind.COMMAND ? history.command(client, list, APPEND) : history.query(client, list, LENGTH);
    }

    public synchronized void answered(long id, long length) {
        history.ok(id, reply(length));
    }

    /** Records the answer to a query for the whole list. Checks that it agrees with the other answers. */
    public synchronized void answered(long id, List<Long> tokens) {
        answered(id, tokens.size());
        requireOneContent(operation(id).key(), tokens);
    }

    private void requireOneContent(String list, List<Long> tokens) {
        List<Long> before = longestReads.getOrDefault(list, List.of());
        int common = Math.min(before.size(), tokens.size());
        if (!before.subList(0, common).equals(tokens.subList(0, common))) {
            throw new IllegalStateException(list + " has changed from " + before + " to " + tokens);
        }
        longestReads.put(list, tokens.size() > common ? tokens : before);
    }

    /** Records that a request was not executed. Without an answer or a failure, its outcome is unknown. */
    public synchronized void refused(long id) {
        history.failed(id);
    }

    synchronized void failed(long id, ConsensusException failure) {
        history.complete(id, null, failure);
    }

    /** Returns the ids of all acknowledged writes. */
    public synchronized Set<Long> acknowledged() {
        Set<Long> ids = new HashSet<>();
        history.operations().stream().filter(Audit::isAcknowledged).forEach(write -> ids.add(write.id()));
        return ids;
    }

    private static boolean isAcknowledged(Operation operation) {
        return operation.kind() == Kind.COMMAND && operation.outcome() == Outcome.OK;
    }

    /**
     * Checks that the answers are linearizable, and that the lists contain each write at most once and where its answer
     * says. An acknowledged write may be missing only if it is not required, and if no later write is present.
     *
     * @param lists the content of all lists, after the last request
     * @return the number of acknowledged writes that are missing
     */
    public synchronized int check(Map<String, List<Long>> lists, Set<Long> required) {
        requireLinearizable();
        Set<Long> present = new HashSet<>();
        lists.forEach((name, tokens) -> {
            for (int i = 0; i < tokens.size(); i++) {
                Operation write = writeOf(name, tokens.get(i));
                if (!present.add(write.id())) {
                    throw new IllegalStateException("applied twice: " + describe(write));
                } else if (write.outcome() == Outcome.FAILED) {
                    throw new IllegalStateException("applied although it has failed: " + describe(write));
                } else if (isAcknowledged(write) && !write.reply().equals(reply(i + 1L))) {
                    throw new IllegalStateException("at position " + (i + 1) + ": " + describe(write));
                }
            }
        });
        List<Operation> missing = history.operations().stream()
                .filter(write -> isAcknowledged(write) && !present.contains(write.id()))
                .toList();
        Optional<Operation> last =
                present.stream().max(Comparator.naturalOrder()).map(this::operation);
        for (Operation write : missing) {
            require(!required.contains(write.id()), "lost: " + describe(write));
            require(last.filter(write::precedes).isEmpty(), "lost, but a later write is not: " + describe(write));
        }
        return missing.size();
    }

    /** Checks only that the answers are linearizable. That is all that can be known about a counter. */
    public synchronized void requireLinearizable() {
        Linearizability.Result result = Linearizability.check(history, new Lengths());
        require(result.isLinearizable(), result.report());
    }

    private Operation writeOf(String list, long token) {
        if (token < 0
                || token >= history.size()
                || operation(token).kind() != Kind.COMMAND
                || !operation(token).key().equals(list)) {
            throw new IllegalStateException(list + " contains " + token + ", which was never written to it");
        }
        return operation(token);
    }

    private Operation operation(long id) {
        return history.operations().get(Math.toIntExact(id));
    }

    private static String describe(Operation write) {
        return "write " + write.id() + " to " + write.key() + " of " + write;
    }
}
