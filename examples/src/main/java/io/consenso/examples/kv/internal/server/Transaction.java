// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv.internal.server;

import io.consenso.Bytes;
import io.consenso.examples.kv.internal.request.Request;
import io.consenso.examples.kv.internal.store.KvCommand;
import io.consenso.examples.kv.internal.store.KvCommand.Op;
import io.consenso.examples.kv.internal.store.MemoryLimit;
import io.consenso.examples.kv.internal.store.Refusal;
import io.consenso.examples.kv.internal.store.Reply;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/**
 * Collects the requests of one connection between MULTI and EXEC into one command of the store.
 *
 * <p>MULTI succeeds even if the group is too old for transactions, because clients send the commands without waiting
 * for its reply. Only EXEC submits anything, so nothing of a refused transaction is applied.
 */
final class Transaction {
    private static final Set<String> OWN_COMMANDS = Set.of("MULTI", "EXEC", "DISCARD", "WATCH", "UNWATCH");
    private static final Set<String> NEVER_QUEUED = Set.of("QUIT", "RESET");
    private static final Set<Verb> STATELESS = Set.of(Verb.PING, Verb.ECHO, Verb.SELECT, Verb.UNWATCH);
    private static final Reply QUEUED = new Reply.Status("QUEUED");

    private Steps steps = new Steps();
    private boolean isOpen;

    /** Whether the next EXEC fails. */
    private boolean isSpoiled;

    static Refusal notAllowed() {
        return new Refusal("ERR Command not allowed inside a transaction");
    }

    boolean handles(Request request) {
        return isOpen ? !NEVER_QUEUED.contains(request.name()) : OWN_COMMANDS.contains(request.name());
    }

    /** Returns whether requests are kept in memory. */
    boolean isQueuing() {
        return isOpen && !isSpoiled;
    }

    Call call(Request request, Session session, Service service) throws Refusal {
        if (request.name().equals("EXEC")) {
            try {
                return exec(request, service);
            } finally {
                end(session);
            }
        }
        try {
            return Call.answered(answer(request, session, service));
        } catch (Refusal refusal) {
            isSpoiled |= isOpen;
            steps = new Steps();
            throw refusal;
        }
    }

    /** Throws the errors that spoil an open transaction, and returns the others. */
    private Reply answer(Request request, Session session, Service service) throws Refusal {
        if (request.name().equals("WATCH")) {
            // The client may already have sent the transaction, which must not run without its condition.
            isSpoiled = true;
            throw new Refusal("ERR unknown command 'WATCH': use SET with IFEQ to change a value that you have read");
        }
        Verb verb = Verb.of(request);
        if (isOpen && verb != Verb.DISCARD) {
            steps.count(request);
            return verb == Verb.MULTI
                    ? Reply.error("MULTI calls can not be nested")
                    : queue(verb, request, session, service);
        } else if (verb == Verb.MULTI) {
            isOpen = true;
        } else if (isOpen || verb == Verb.UNWATCH) {
            end(session);
        } else {
            return Reply.error("DISCARD without MULTI");
        }
        return Reply.Status.OK;
    }

    private Reply queue(Verb verb, Request request, Session session, Service service) throws Refusal {
        if (verb.kind() == Verb.Kind.STORE && verb != Verb.KEYS && verb != Verb.SCAN) {
            service.checkStep(verb, request, session);
        } else if (!STATELESS.contains(verb)) {
            throw notAllowed();
        }
        if (!isSpoiled) {
            steps.add(verb, request);
        }
        return QUEUED;
    }

    private Call exec(Request request, Service service) throws Refusal {
        if (request.size() > 1) {
            return Call.answered(aborted("wrong number of arguments for 'exec' command"));
        } else if (!isOpen) {
            throw new Refusal("ERR EXEC without MULTI");
        } else if (isSpoiled) {
            throw new Refusal("EXECABORT Transaction discarded because of previous errors.");
        }
        return steps.toCall(service);
    }

    /** Drops the queued requests, and the effect of a refused WATCH. */
    void end(Session session) {
        isOpen = false;
        isSpoiled = false;
        steps = new Steps();
        // ASKING before MULTI holds for the whole transaction.
        session.swapAsking(false);
    }

    private static Reply aborted(String reason) {
        return new Reply.Failure("EXECABORT Transaction discarded because of: " + reason);
    }

    /** The queued requests. Together, they may be as large as a single request. */
    private static final class Steps {
        private final List<Bytes> commands = new ArrayList<>();
        private final List<Bytes> keys = new ArrayList<>();

        /** For each request, what returns its reply, given the remaining replies of the store. */
        private final List<Function<Iterator<Reply>, Reply>> replies = new ArrayList<>();

        private int requests;
        private int words;
        private long bytes;

        void count(Request request) throws Refusal {
            requests++;
            words += request.size();
            bytes += request.words().stream().mapToLong(Bytes::length).sum();
            if (requests > KvCommand.STEPS_MAX || words > KvCommand.WORDS_MAX || bytes > KvCommand.VALUE_BYTES_MAX) {
                throw new Refusal("ERR a transaction can have at most " + KvCommand.STEPS_MAX + " commands, "
                        + KvCommand.WORDS_MAX + " words and " + KvCommand.VALUE_BYTES_MAX + " bytes");
            }
        }

        void add(Verb verb, Request request) {
            try {
                if (verb.kind() == Verb.Kind.STORE) {
                    keys.addAll(verb.keys(request));
                    commands.add(KvRequests.translate(verb, request).encode());
                    replies.add(stored -> KvRequests.finish(verb).apply(stored.next()));
                } else {
                    Reply reply = Session.answerStateless(verb, request);
                    replies.add(_ -> reply);
                }
            } catch (Refusal invalid) {
                // Redis reads the arguments only during EXEC, so the other commands run.
                replies.add(_ -> invalid.reply());
            }
        }

        Call toCall(Service service) throws Refusal {
            if (commands.isEmpty()) {
                return Call.answered(finish(new Reply.Array(List.of())));
            }
            KvCommand command = new KvCommand(Op.TRANSACTION, commands);
            return new Call.Store(service.target(keys, command), command, false, this::finish);
        }

        private Reply finish(Reply reply) {
            if (reply instanceof Reply.Array array) {
                Iterator<Reply> stored = array.items().iterator();
                return new Reply.Array(
                        replies.stream().map(each -> each.apply(stored)).toList());
            }
            return reply instanceof Reply.Failure failure && failure.equals(MemoryLimit.FULL)
                    ? aborted(failure.text())
                    : reply;
        }
    }
}
