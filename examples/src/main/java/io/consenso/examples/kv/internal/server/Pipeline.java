// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv.internal.server;

import io.consenso.Bytes;
import io.consenso.ReadMode;
import io.consenso.examples.kv.internal.request.Request;
import io.consenso.examples.kv.internal.store.KvCommand;
import io.consenso.examples.kv.internal.store.KvCommand.Op;
import io.consenso.examples.kv.internal.store.Refusal;
import io.consenso.examples.kv.internal.store.Reply;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The requests of one connection. They are executed and answered in order, although many are in progress at the same
 * time.
 *
 * <p>Writes go through the log without waiting for each other. Reads do not use the log. Mixed requests need two rules:
 *
 * <ul>
 *   <li>A read after unanswered writes must see their effects. It goes through the log if its reply is short, because
 *       every replica builds that reply. Otherwise it waits until the writes are answered.
 *   <li>A write after unanswered reads waits until they are answered. Otherwise they could see its effect.
 * </ul>
 *
 * <p>A request starts only when memory for its reply is reserved. A query tells the store how much that is, and is
 * repeated if the answer needs more. A command cannot be repeated, so it reserves memory for the longest stored value.
 *
 * <p>Everything runs on the event loop of the connection, except the methods that set {@link Slot#reply}.
 */
@SuppressWarnings("FutureReturnValueIgnored") // what becomes of a request is its reply
final class Pipeline {
    /** Each request has this much memory for its reply. */
    private static final int SHORT_REPLY_BYTES = 1 << 10;

    /** The memory of a request without its words. */
    static final int SLOT_BYTES = SHORT_REPLY_BYTES + 384;

    /** The number of requests that one connection can have. Further ones are not read. */
    private static final int WINDOW = 1024;

    private static final int LOGGED_READ_BYTES_MAX = 64 << 10;

    /** Enough for a number or an error in the reply to a transaction. */
    private static final int STEP_REPLY_BYTES = 96;

    private final Service service;
    private final ReadMode reads;
    private final Session session;
    private final ClientMemory clients;
    private final ClientMemory.Account account;
    private final RespWriter writer;
    private final Runnable wake;

    private final Deque<Slot> waiting = new ArrayDeque<>();
    private final Deque<Slot> started = new ArrayDeque<>();
    private int inLog;
    private int inQuery;
    private boolean isClosed;

    /** The memory of the requests that an open transaction has queued. */
    private long transactionBytes;

    /** About the size of the recent answers to queries. */
    private long expectedBytes;

    // What the commands in the log can add to the longest value.
    private long writtenBytesMax;
    private long appendedBytes;

    /** @param wake called on any thread when a reply has arrived */
    Pipeline(
            Service service,
            ReadMode reads,
            Session session,
            ClientMemory clients,
            ClientMemory.Account account,
            RespWriter writer,
            Runnable wake) {
        this.service = service;
        this.reads = reads;
        this.session = session;
        this.clients = clients;
        this.account = account;
        this.writer = writer;
        this.wake = wake;
    }

    private enum Route {
        HERE,
        LOG,
        QUERY
    }

    /** The place of a request in the order of answers. */
    private static final class Slot {
        private final Call call;
        private final long requestBytes;
        private @Nullable Route route;
        private boolean isResp3;

        /** The known size of the reply, or 0. */
        private long neededBytes;

        private long reservedBytes = SHORT_REPLY_BYTES;

        /** What the pool has lent for a longer reply. Written before {@link #reply}. */
        private long lentBytes;

        private volatile @Nullable Reply reply;

        Slot(Call call, long requestBytes) {
            this.call = call;
            this.requestBytes = requestBytes;
        }
    }

    /** Adds a request for which the connection has taken this much memory, including {@link #SLOT_BYTES}. */
    void add(Request request, long takenBytes) {
        Call call = Call.of(request, session, service, clients);
        // The request that ends or spoils a transaction releases the memory of all its commands.
        long bytes = transactionBytes + takenBytes - SHORT_REPLY_BYTES;
        transactionBytes = session.transaction().isQueuing() ? bytes : 0;
        Slot slot = new Slot(call, bytes - transactionBytes);
        if (!(call instanceof Call.Store store) || store.command().op() == Op.USAGE) {
            slot.neededBytes = service.descriptionBytes(request);
        }
        waiting.add(slot);
    }

    /** Adds the last answer of the connection. */
    void add(Reply error) {
        waiting.add(new Slot(Call.answered(error), -SHORT_REPLY_BYTES));
    }

    boolean isEmpty() {
        return waiting.isEmpty() && started.isEmpty();
    }

    boolean hasWaiting() {
        return !waiting.isEmpty();
    }

    boolean holdsTransaction() {
        return transactionBytes > 0;
    }

    boolean isFull() {
        return waiting.size() + started.size() >= WINDOW;
    }

    /** Answers the next request with an error instead of starting it. */
    void refuseNext(Reply error) {
        Slot slot = waiting.remove();
        begin(slot, Route.HERE);
        slot.reply = error;
    }

    /** Drops the waiting requests. The others keep their memory until the replica has answered. */
    void close() {
        isClosed = true;
        waiting.forEach(this::release);
        waiting.clear();
    }

    /** Starts the requests that need not wait. Returns whether there were any. */
    boolean start() {
        boolean any = false;
        while (!waiting.isEmpty() && start(waiting.getFirst())) {
            waiting.removeFirst();
            any = true;
        }
        return any;
    }

    private boolean start(Slot slot) {
        if (slot.route == Route.HERE) {
            return started.add(slot);
        }
        if (!(slot.call instanceof Call.Store store)) {
            return startHere(slot, ((Call.Here) slot.call).action());
        }
        KvCommand command = store.command();
        if (!command.op().isRead()) {
            return inQuery == 0 && reserve(slot, replyBytesMax(store), true) && propose(slot, store);
        }
        // These read many keys, so a connection runs one at a time.
        boolean isScan = command.op() == Op.KEYS || command.op() == Op.SCAN;
        if (inLog > 0) {
            long bytes = replyBytesMax(store);
            boolean isShort = !isScan && command.op() != Op.USAGE && bytes <= LOGGED_READ_BYTES_MAX;
            return isShort && reserve(slot, bytes, false) && propose(slot, store);
        }
        return (!isScan || inQuery == 0)
                && reserveAnswer(slot, isScan || command.valuesInReply() > 0)
                && query(slot, store);
    }

    private boolean startHere(Slot slot, Call.Action action) {
        if (!reserve(slot, slot.neededBytes, true)) {
            return false;
        }
        try {
            complete(slot, action.run());
        } catch (Refusal refusal) {
            slot.reply = refusal.reply();
        }
        // HELLO is answered in the protocol that it selects.
        begin(slot, Route.HERE);
        return true;
    }

    private long replyBytesMax(Call.Store store) {
        KvCommand command = store.command();
        int values = command.valuesInReply();
        if (values == 0 && command.op() != Op.TRANSACTION) {
            return 0;
        }
        long longest = Math.max(store.target().longestValueBytes().getAsLong(), writtenBytesMax) + appendedBytes;
        if (command.op() == Op.TRANSACTION) {
            // It can read what it has written.
            longest += command.args().stream().mapToLong(Bytes::length).sum();
            return (long) command.args().size() * STEP_REPLY_BYTES
                    + Math.min(values * (Reply.FRAMING_BYTES + longest), KvCommand.VALUE_BYTES_MAX);
        }
        return Reply.FRAMING_BYTES + values * (Reply.FRAMING_BYTES + Math.min(longest, KvCommand.COMMAND_BYTES_MAX));
    }

    /** Queues for memory only if the answer is known to need it. */
    private boolean reserveAnswer(Slot slot, boolean canBeLong) {
        if (slot.neededBytes > 0 || !canBeLong) {
            return reserve(slot, slot.neededBytes, true);
        }
        return reserve(slot, expectedBytes + expectedBytes / 8, false) || started.isEmpty();
    }

    private boolean reserve(Slot slot, long bytes, boolean mayQueue) {
        if (bytes > slot.reservedBytes) {
            if (!account.take(bytes - slot.reservedBytes, mayQueue && started.isEmpty() && writer.isEmpty())) {
                return false;
            }
            slot.reservedBytes = bytes;
        }
        return true;
    }

    private void begin(Slot slot, Route route) {
        slot.isResp3 = slot.route == null ? session.isResp3() : slot.isResp3;
        slot.route = route;
        started.add(slot);
        account.leaveQueue();
    }

    private boolean propose(Slot slot, Call.Store store) {
        KvCommand command = store.command();
        begin(slot, Route.LOG);
        inLog++;
        Bytes encoded = command.encode();
        if (command.op() == Op.APPEND || command.op() == Op.TRANSACTION) {
            appendedBytes += encoded.length();
        } else if (command.op().needsMemory()) {
            writtenBytesMax = Math.max(writtenBytesMax, encoded.length());
        }
        boolean isRead = command.op().isRead() || command.op() == Op.TTL;
        await(store.target().propose().apply(encoded, command.op().version()), slot, isRead);
        return true;
    }

    private boolean query(Slot slot, Call.Store store) {
        begin(slot, Route.QUERY);
        inQuery++;
        KvCommand within = new KvCommand(
                Op.WITHIN, Bytes.ofLong(slot.reservedBytes), store.command().encode());
        await(store.target().query().apply(within.encode(), store.isLocal() ? ReadMode.LOCAL : reads), slot, true);
        return true;
    }

    private void await(CompletableFuture<Bytes> future, Slot slot, boolean isRead) {
        future.whenComplete((encoded, failure) ->
                complete(slot, failure == null ? admit(slot, encoded, isRead) : Failures.reply(failure, isRead)));
    }

    /** Returns the reply if there is memory for it. Another client can have made a value longer than was reserved. */
    private Reply admit(Slot slot, Bytes encoded, boolean isRead) {
        long excess = encoded.length() - slot.reservedBytes;
        if (excess > 0) {
            if (!clients.lend(excess)) {
                return new Reply.Failure((isRead ? "TRYAGAIN" : "UNKNOWN") + " the node has no memory for the reply");
            }
            slot.lentBytes = excess;
        }
        return Reply.decode(encoded);
    }

    private void complete(Slot slot, Reply reply) {
        slot.reply = reply;
        wake.run();
    }

    /** Writes the replies that are next in order. */
    void answer() {
        for (Slot slot = started.peek(); slot != null; slot = started.peek()) {
            Reply reply = slot.reply;
            if (reply == null) {
                break;
            }
            if (reply instanceof Reply.TooLong && !isClosed) {
                repeatQueries();
                break;
            }
            started.remove();
            if (!isClosed) {
                writer.write(
                        slot.call instanceof Call.Store store ? store.finish().apply(reply) : reply, slot.isResp3);
            }
            finish(slot, reply);
        }
        writer.flush();
    }

    private void finish(Slot slot, Reply reply) {
        if (slot.route == Route.QUERY) {
            inQuery--;
            expectedBytes = Math.max(reply.size(), expectedBytes - expectedBytes / 8);
        } else if (slot.route == Route.LOG && --inLog == 0) {
            writtenBytesMax = 0;
            appendedBytes = 0;
        }
        release(slot);
    }

    private void release(Slot slot) {
        account.release(slot.requestBytes + slot.reservedBytes);
        if (slot.lentBytes > 0) {
            clients.giveBack(slot.lentBytes);
        }
    }

    /** Repeats all unanswered queries once they have returned. A later one must not show an older state. */
    private void repeatQueries() {
        if (started.stream().anyMatch(slot -> slot.route == Route.QUERY && slot.reply == null)) {
            return;
        }
        for (Slot slot = started.pollLast(); slot != null; slot = started.pollLast()) {
            Reply reply = slot.reply;
            if (slot.route == Route.QUERY && reply != null) {
                long size = reply instanceof Reply.TooLong tooLong ? tooLong.bytes() : reply.size();
                // The margin lets the query succeed while the value grows.
                slot.neededBytes = Math.max(slot.neededBytes, size + size / 8);
                account.release(slot.reservedBytes - SHORT_REPLY_BYTES);
                slot.reservedBytes = SHORT_REPLY_BYTES;
                slot.reply = null;
            }
            waiting.addFirst(slot);
        }
        inQuery = 0;
    }
}
