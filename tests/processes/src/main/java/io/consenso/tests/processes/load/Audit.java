// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.load;

import static io.consenso.tests.processes.cluster.Checks.require;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.testkit.history.History;
import io.consenso.testkit.history.Linearizability;
import io.consenso.testkit.history.Model;
import io.consenso.testkit.history.Operation;
import io.consenso.testkit.history.Operation.Kind;
import io.consenso.testkit.history.Operation.Outcome;
import io.consenso.tests.processes.load.Timings.Timing;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Records the requests of a {@link Load}, and checks them against each other and against the last state. A write stores its
 * id as a token, by which the audit finds it again. Each check throws {@link IllegalStateException} with what is wrong.
 * Thread-safe.
 */
public final class Audit {
    private static final Bytes WRITE = Bytes.ofUtf8("write");
    private static final Bytes READ = Bytes.ofUtf8("read");

    private final long originNanos = System.nanoTime();
    private final History history = new History(() -> System.nanoTime() - originNanos);

    private final int requestsMax;

    /** The longest content that a read of each list has returned. */
    private final Map<String, List<Long>> longestReads = new HashMap<>();

    private final Set<List<String>> uniqueReplies = new HashSet<>();
    private int acknowledgedCount;

    /** A write that the system has applied, and the reply that it must have got. */
    public record Applied(String key, long token, String reply) {}

    /** Creates an audit whose tokens have at most seven digits. */
    public Audit() {
        this(10_000_000);
    }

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
    public synchronized long begin(int client, String key, Kind kind) {
        require(history.size() < requestsMax, "more than " + requestsMax + " requests; pause for longer");
        return kind == Kind.COMMAND ? history.command(client, key, WRITE) : history.query(client, key, READ);
    }

    /** Records the length of a list or the value of a counter as the answer. */
    public synchronized void answered(long id, long length) {
        answer(id, reply(length));
    }

    /** Records an answer that no other request to its key may get, such as the id of a new row. */
    public synchronized void answeredUniquely(long id, String reply) {
        answer(id, Bytes.ofUtf8(reply));
        require(uniqueReplies.add(List.of(operation(id).key(), reply)), "two requests got the reply " + reply);
    }

    private void answer(long id, Bytes reply) {
        history.ok(id, reply);
        acknowledgedCount += isAcknowledged(operation(id)) ? 1 : 0;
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

    /** Records a failure. A request that the state machine has rejected must have no effect either. */
    public synchronized void failed(long id, ConsensusException failure) {
        if (failure instanceof ConsensusException.Rejected || !failure.mayBeApplied()) {
            refused(id);
        }
    }

    public synchronized int nextId() {
        return history.size();
    }

    public synchronized int acknowledgedCount() {
        return acknowledgedCount;
    }

    /** Returns the requests from this id on. It is a copy, so that its reader does not hold up the clients. */
    public synchronized List<Operation> requests(int firstId) {
        return new ArrayList<>(history.operations().subList(firstId, history.size()));
    }

    public Timings timings() {
        return timings(0);
    }

    /** Returns the times of the answered requests from this id on. */
    public Timings timings(int firstId) {
        return new Timings(requests(firstId).stream()
                .filter(each -> each.outcome() == Outcome.OK)
                .map(each -> new Timing(
                        each.client(),
                        each.key(),
                        each.kind(),
                        originNanos + each.invoked().nanos(),
                        originNanos + each.returned().nanos()))
                .toList());
    }

    /** Returns how many writes had each outcome. */
    public synchronized String summary() {
        List<Operation> writes = history.operations().stream()
                .filter(each -> each.kind() == Kind.COMMAND)
                .toList();
        long unknown = writes.stream().filter(Operation::isUncertain).count();
        long refused = writes.size() - acknowledgedCount - unknown;
        return acknowledgedCount + " writes acknowledged, " + refused + " refused, " + unknown + " unknown";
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
     * Checks that the lists contain each of their writes at most once and where its answer says. An acknowledged write may
     * be missing only if it is not required, and if no later write is present.
     *
     * @param lists the content of all lists of one group, after the last request
     * @return the number of acknowledged writes that are missing
     */
    public int requireLists(Map<String, List<Long>> lists, Set<Long> required) {
        List<Applied> applied = new ArrayList<>();
        lists.forEach((name, tokens) -> {
            for (int i = 0; i < tokens.size(); i++) {
                applied.add(new Applied(name, tokens.get(i), Integer.toString(i + 1)));
            }
        });
        return check(applied, lists::containsKey, required);
    }

    /** Checks that each acknowledged write is applied as its reply says, that no refused one is, and none twice. */
    public void requireEachOnce(List<Applied> applied) {
        check(applied, _ -> true, acknowledged());
    }

    private synchronized int check(List<Applied> applied, Predicate<String> keys, Set<Long> required) {
        Set<Long> present = new HashSet<>();
        for (Applied each : applied) {
            Operation write = writeOf(each.key(), each.token());
            if (!present.add(write.id())) {
                throw new IllegalStateException("applied twice: " + describe(write));
            } else if (write.outcome() == Outcome.FAILED) {
                throw new IllegalStateException("applied although it has failed: " + describe(write));
            } else if (isAcknowledged(write) && !write.reply().toUtf8().equals(each.reply())) {
                throw new IllegalStateException("applied as " + each.reply() + ": " + describe(write));
            }
        }
        List<Operation> missing = history.operations().stream()
                .filter(write -> isAcknowledged(write) && keys.test(write.key()) && !present.contains(write.id()))
                .toList();
        Optional<Operation> last =
                present.stream().max(Comparator.naturalOrder()).map(this::operation);
        for (Operation write : missing) {
            require(!required.contains(write.id()), "lost: " + describe(write));
            require(last.filter(write::precedes).isEmpty(), "lost, but a later write is not: " + describe(write));
        }
        return missing.size();
    }

    /** Checks that the answers are linearizable, if each key is a counter or a list that only grows. */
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
