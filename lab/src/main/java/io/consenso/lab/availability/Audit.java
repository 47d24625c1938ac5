// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.availability;

import static io.consenso.lab.Checks.require;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.testkit.history.History;
import io.consenso.testkit.history.Linearizability;
import io.consenso.testkit.history.Model;
import io.consenso.testkit.history.Operation;
import io.consenso.testkit.history.Operation.Kind;
import io.consenso.testkit.history.Operation.Outcome;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Records the requests to {@link Lists} in one history of a group, and checks them. The id of a write is its token. Each
 * check throws {@link IllegalStateException} with what is wrong. Thread-safe.
 */
final class Audit {
    private static final int OPERATIONS_MAX = 500_000;
    private static final Bytes APPEND = Bytes.ofUtf8("append");
    private static final Bytes LENGTH = Bytes.ofUtf8("length");

    private final long originNanos = System.nanoTime();
    private final History history = new History(() -> System.nanoTime() - originNanos);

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
    synchronized long begin(int client, String list, Kind kind) {
        require(history.size() < OPERATIONS_MAX, "more than " + OPERATIONS_MAX + " requests; pause for longer");
        return kind == Kind.COMMAND ? history.command(client, list, APPEND) : history.query(client, list, LENGTH);
    }

    synchronized void answered(long id, long length) {
        history.ok(id, reply(length));
    }

    synchronized void failed(long id, ConsensusException failure) {
        history.complete(id, null, failure);
    }

    /** Returns the ids of all acknowledged writes. */
    synchronized Set<Long> acknowledged() {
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
    synchronized int check(Map<String, List<Long>> lists, Set<Long> required) {
        Linearizability.Result result = Linearizability.check(history, new Lengths());
        require(result.isLinearizable(), result.report());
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
