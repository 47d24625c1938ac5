// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv.internal.server;

import io.consenso.Bytes;
import io.consenso.GroupCalls;
import io.consenso.ReadMode;
import io.consenso.examples.kv.internal.cluster.ClusterBackend;
import io.consenso.examples.kv.internal.cluster.Topology;
import io.consenso.examples.kv.internal.store.KvCommand;
import io.consenso.examples.kv.internal.store.KvCommand.Op;
import io.consenso.examples.kv.internal.store.Refusal;
import io.consenso.examples.kv.internal.store.Reply;
import io.consenso.examples.kv.internal.store.SnapshotMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;

/** Runs the commands without a key. As in Redis Cluster, they cover the slots whose master is this node. */
final class MasteredPartitions {
    private final ClusterBackend backend;
    private final int count;
    private final List<Integer> mastered;

    MasteredPartitions(ClusterBackend backend, Topology topology) {
        this.backend = backend;
        count = topology.slots().partitions();
        mastered = topology.mastered().boxed().toList();
    }

    Call call(KvCommand command) throws Refusal {
        return switch (command.op()) {
            case DBSIZE -> Call.of(each(MasteredPartitions::sum), command);
            case FLUSHALL -> new Call.Store(each(_ -> Reply.Status.OK), command, false, MasteredPartitions::unsure);
            case KEYS -> Call.of(querying(this::keys), command);
            case SCAN -> scan(command);
            default -> throw new IllegalArgumentException(command.op() + " has a key");
        };
    }

    private GroupCalls calls(int partition) {
        return backend.partitions().apply(partition);
    }

    private Call.Target each(Function<List<Reply>, Reply> merge) {
        return new Call.Target(
                (command, version) -> all(calls -> calls.propose(command, version), merge),
                (query, mode) -> all(calls -> calls.query(query, mode), merge),
                () -> 0);
    }

    private CompletableFuture<Bytes> all(
            Function<GroupCalls, CompletableFuture<Bytes>> send, Function<List<Reply>, Reply> merge) {
        List<CompletableFuture<Bytes>> sent =
                mastered.stream().map(this::calls).map(send).toList();
        return CompletableFuture.allOf(sent.toArray(CompletableFuture<?>[]::new))
                .thenApply(_ -> merge.apply(sent.stream()
                                .map(reply -> Reply.decode(reply.join()))
                                .toList())
                        .encode());
    }

    private static Reply sum(List<Reply> sizes) {
        return new Reply.Int(
                sizes.stream().mapToLong(size -> ((Reply.Int) size).value()).sum());
    }

    /** If one partition has failed, the others may be empty now. */
    private static Reply unsure(Reply reply) {
        return reply instanceof Reply.Failure failure
                ? new Reply.Failure(failure.text().replaceFirst("^[A-Z]+", "UNKNOWN"))
                : reply;
    }

    /** A {@link Pipeline} never sends KEYS or SCAN through the log. */
    private static Call.Target querying(BiFunction<Bytes, ReadMode, CompletableFuture<Bytes>> query) {
        return new Call.Target(
                (_, _) -> CompletableFuture.failedFuture(new IllegalStateException("only a query")), query, () -> 0);
    }

    /** Asks one partition after the other, so that all answers together fit the memory that is reserved. */
    private CompletableFuture<Bytes> keys(Bytes within, ReadMode mode) {
        KeyList list = new KeyList(KvCommand.decode(within));
        CompletableFuture<Boolean> goesOn = CompletableFuture.completedFuture(true);
        for (int partition : mastered) {
            goesOn = goesOn.thenCompose(isGood -> isGood
                    ? calls(partition).query(list.nextQuery(), mode).thenApply(list::add)
                    : CompletableFuture.completedFuture(false));
        }
        return goesOn.thenApply(_ -> list.reply().encode());
    }

    private final class KeyList {
        private final Bytes query;
        private final long reservedBytes;
        private final List<Reply> keys = new ArrayList<>();
        private long bytes = Reply.FRAMING_BYTES;
        private Optional<Reply> failure = Optional.empty();

        KeyList(KvCommand within) {
            reservedBytes = within.arg(0).toLong();
            query = within.arg(1);
        }

        /** Without room, a partition only tells the size of its answer. */
        Bytes nextQuery() {
            return new KvCommand(Op.WITHIN, Bytes.ofLong(reservedBytes - bytes + Reply.FRAMING_BYTES), query).encode();
        }

        /** Returns whether the next partition should be asked. */
        boolean add(Bytes answer) {
            Reply reply = Reply.decode(answer);
            if (reply instanceof Reply.Array array) {
                keys.addAll(array.items());
                bytes += array.size() - Reply.FRAMING_BYTES;
            } else if (reply instanceof Reply.TooLong tooLong) {
                bytes += tooLong.bytes() - Reply.FRAMING_BYTES;
            } else {
                failure = Optional.of(reply);
            }
            if (bytes > backend.answerBytesMax()) {
                failure = Optional.of(Reply.longerThan(backend.answerBytesMax()));
            }
            return failure.isEmpty();
        }

        Reply reply() {
            return failure.orElseGet(() -> bytes > reservedBytes ? new Reply.TooLong(bytes) : new Reply.Array(keys));
        }
    }

    /** The high bits of a cursor name the partition. A scan finishes that one even if it has another master by now. */
    private Call scan(KvCommand command) throws Refusal {
        long cursor = command.arg(1).toLong();
        if (cursor == 0 && mastered.isEmpty()) {
            return Call.answered(page(0, new Reply.Array(List.of())));
        }
        int partition = cursor == 0 ? mastered.getFirst() : (int) (cursor >>> SnapshotMap.CURSOR_BITS);
        if (partition >= count) {
            throw new Refusal("ERR invalid cursor");
        }
        KvCommand inner =
                new KvCommand(Op.SCAN, command.arg(0), Bytes.ofLong(cursor & SnapshotMap.CURSOR_MASK), command.arg(2));
        return new Call.Store(querying(calls(partition)::query), inner, false, reply -> withCursor(partition, reply));
    }

    private Reply withCursor(int partition, Reply reply) {
        if (!(reply instanceof Reply.Array page)) {
            return reply;
        }
        long inner = Long.parseLong(((Reply.Bulk) page.items().get(0)).value().toUtf8());
        long next = inner != 0
                ? partition
                : mastered.stream().filter(each -> each > partition).findFirst().orElse(0);
        return page((next << SnapshotMap.CURSOR_BITS) | inner, page.items().get(1));
    }

    private static Reply page(long cursor, Reply keys) {
        return new Reply.Array(List.of(Reply.bulk(Long.toUnsignedString(cursor)), keys));
    }
}
