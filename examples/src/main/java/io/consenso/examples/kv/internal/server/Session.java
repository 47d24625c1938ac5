// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv.internal.server;

import io.consenso.Bytes;
import io.consenso.examples.kv.internal.request.Request;
import io.consenso.examples.kv.internal.store.Decimal;
import io.consenso.examples.kv.internal.store.Refusal;
import io.consenso.examples.kv.internal.store.Reply;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The state of one connection. It answers the requests that do not need the replica. */
final class Session {
    /** The version of Redis that clients see. They select their features by it. */
    static final String REDIS_VERSION = "7.2.0";

    private static final int NAME_BYTES_MAX = 1_024;

    /** The only user. */
    private static final Bytes USER = Bytes.ofUtf8("default");

    private final long id;
    private final Passwords passwords;
    private final Transaction transaction = new Transaction();
    private Bytes name = Bytes.EMPTY;
    private long protocol = 2;
    private boolean isReadOnly;
    private boolean isAsking;
    private boolean hasSentPassword;

    /**
     * What a server says about itself.
     *
     * @param mode standalone or cluster
     * @param commands the items of the answer to COMMAND
     */
    record Server(String mode, List<Reply> commands) {}

    Session(long id, Passwords passwords) {
        this.id = id;
        this.passwords = passwords;
    }

    /** Returns whether the client may send every command. */
    boolean isAdmitted() {
        return hasSentPassword || !passwords.isRequired();
    }

    /** Returns whether the server has a password that this client has not sent. */
    boolean lacksPassword() {
        return !hasSentPassword && !passwords.isEmpty();
    }

    Transaction transaction() {
        return transaction;
    }

    boolean isResp3() {
        return protocol == 3;
    }

    /** Returns whether READONLY is in effect. */
    boolean isReadOnly() {
        return isReadOnly;
    }

    void setReadOnly(boolean readOnly) {
        isReadOnly = readOnly;
    }

    boolean isAsking() {
        return isAsking;
    }

    /** Notes whether this request is ASKING, and returns whether the one before it was. */
    boolean swapAsking(boolean asking) {
        boolean before = isAsking;
        isAsking = asking;
        return before;
    }

    /**
     * Converts a request. A client may send further requests without waiting for the reply, and these are converted at once.
     * So what decides about them, such as a password, takes effect here. The name and the protocol change only when the
     * call runs, because earlier requests may still wait.
     */
    Call call(Server server, Verb verb, Request request) throws Refusal {
        return switch (verb) {
            case AUTH -> auth(request);
            case HELLO -> hello(server, request);
            case RESET -> reset();
            case CLIENT -> new Call.Here(() -> client(request));
            case COMMAND -> new Call.Here(() -> command(server, request));
            default -> new Call.Here(() -> answerStateless(verb, request));
        };
    }

    /** Answers a request that neither reads nor changes any state. */
    static Reply answerStateless(Verb verb, Request request) throws Refusal {
        return switch (verb) {
            case PING -> ping(request);
            case ECHO -> new Reply.Bulk(request.word(1));
            case QUIT, UNWATCH -> Reply.Status.OK;
            case SELECT -> select(request.word(1));
            default -> throw new IllegalArgumentException(verb + " is not answered by the connection");
        };
    }

    private static Reply ping(Request request) throws Refusal {
        if (request.size() > 2) {
            throw Refusal.arity("ping");
        }
        return request.size() == 1 ? new Reply.Status("PONG") : new Reply.Bulk(request.word(1));
    }

    private static Reply select(Bytes database) throws Refusal {
        Long number = Decimal.parse(database);
        if (number == null) {
            throw Refusal.notAnInteger();
        }
        if (number != number.intValue()) {
            throw new Refusal(
                    "ERR value is out of range, value must between " + Integer.MIN_VALUE + " and " + Integer.MAX_VALUE);
        }
        if (number != 0) {
            throw new Refusal("ERR DB index is out of range");
        }
        return Reply.Status.OK;
    }

    private Call auth(Request request) throws Refusal {
        if (request.size() > 3) {
            throw Refusal.syntax();
        }
        if (request.size() == 2 && passwords.isEmpty()) {
            throw new Refusal("ERR AUTH <password> called without any password configured for the default user."
                    + " Are you sure your configuration is correct?");
        }
        authenticate(
                request.size() == 2 ? USER : request.word(1), request.words().getLast());
        return Call.answered(Reply.Status.OK);
    }

    /** As in Redis, a client keeps its access after a wrong attempt. */
    private void authenticate(Bytes user, Bytes password) throws Refusal {
        if (!user.equals(USER) || !passwords.accepts(password)) {
            throw new Refusal("WRONGPASS invalid username-password pair or user is disabled.");
        }
        hasSentPassword = true;
    }

    private Call reset() {
        transaction.end(this);
        isReadOnly = false;
        hasSentPassword = false;
        return new Call.Here(() -> {
            name = Bytes.EMPTY;
            protocol = 2;
            return new Reply.Status("RESET");
        });
    }

    private Call hello(Server server, Request request) throws Refusal {
        Optional<Long> version = request.size() > 1 ? Optional.of(version(request.word(1))) : Optional.empty();
        Optional<Bytes> wantedName = greet(request);
        if (!isAdmitted()) {
            throw new Refusal("NOAUTH HELLO must be called with the client already authenticated, otherwise the HELLO"
                    + " <proto> AUTH <user> <pass> option can be used to authenticate the client and select the RESP"
                    + " protocol version at the same time");
        }
        return new Call.Here(() -> {
            protocol = version.orElse(protocol);
            name = wantedName.orElse(name);
            return describe(server);
        });
    }

    private static long version(Bytes word) throws Refusal {
        Long version = Decimal.parse(word);
        if (version == null) {
            throw new Refusal("ERR Protocol version is not an integer or out of range");
        }
        if (version != 2 && version != 3) {
            throw new Refusal("NOPROTO unsupported protocol version");
        }
        return version;
    }

    private Reply describe(Server server) {
        return new Reply.Pairs(List.of(
                Reply.bulk("server"),
                Reply.bulk("redis"),
                Reply.bulk("version"),
                Reply.bulk(REDIS_VERSION),
                Reply.bulk("proto"),
                new Reply.Int(protocol),
                Reply.bulk("id"),
                new Reply.Int(id),
                Reply.bulk("mode"),
                Reply.bulk(server.mode()),
                Reply.bulk("role"),
                Reply.bulk("master"),
                Reply.bulk("modules"),
                new Reply.Array(List.of())));
    }

    /** Checks the options of HELLO, including its password. Returns the name that it sets. */
    private Optional<Bytes> greet(Request request) throws Refusal {
        Optional<Bytes> wanted = Optional.empty();
        List<Bytes> userAndPassword = List.of();
        for (int i = 2; i < request.size(); i++) {
            if (request.option(i).equals("AUTH") && i + 2 < request.size()) {
                userAndPassword = request.words().subList(i + 1, i + 3);
                i += 2;
            } else if (request.option(i).equals("SETNAME") && i + 1 < request.size()) {
                wanted = Optional.of(validName(request.word(++i)));
            } else {
                throw new Refusal("ERR Syntax error in HELLO option '" + request.text(i) + "'");
            }
        }
        if (!userAndPassword.isEmpty()) {
            authenticate(userAndPassword.getFirst(), userAndPassword.getLast());
        }
        return wanted;
    }

    private Reply client(Request request) throws Refusal {
        return switch (request.upper(1)) {
            case "ID" -> {
                requireSubcommand(request, 2);
                yield new Reply.Int(id);
            }
            case "GETNAME" -> {
                requireSubcommand(request, 2);
                yield name.isEmpty() ? Reply.Nil.NIL : new Reply.Bulk(name);
            }
            case "SETNAME" -> {
                requireSubcommand(request, 3);
                name = validName(request.word(2));
                yield Reply.Status.OK;
            }
            case "SETINFO" -> {
                requireSubcommand(request, 4);
                yield setInfo(request);
            }
            default -> throw request.unknownSubcommand();
        };
    }

    private static Bytes validName(Bytes wanted) throws Refusal {
        requireVisible(wanted, "Client names");
        if (wanted.length() > NAME_BYTES_MAX) {
            throw new Refusal("ERR Client names cannot be longer than " + NAME_BYTES_MAX + " bytes.");
        }
        return wanted;
    }

    private static void requireVisible(Bytes text, String what) throws Refusal {
        for (int i = 0; i < text.length(); i++) {
            if (text.get(i) < '!' || text.get(i) > '~') {
                throw new Refusal("ERR " + what + " cannot contain spaces, newlines or special characters.");
            }
        }
    }

    private static Reply setInfo(Request request) throws Refusal {
        if (!List.of("LIB-NAME", "LIB-VER").contains(request.option(2))) {
            throw new Refusal("ERR Unrecognized option '" + request.text(2) + "'");
        }
        Bytes value = request.word(3);
        int end = 0;
        while (end < value.length() && value.get(end) != 0) {
            end++;
        }
        requireVisible(value.slice(0, end), request.text(2));
        return Reply.Status.OK;
    }

    private static Reply command(Server server, Request request) throws Refusal {
        if (request.size() == 1) {
            return new Reply.Array(server.commands());
        }
        return switch (request.upper(1)) {
            case "COUNT" -> {
                requireSubcommand(request, 2);
                yield new Reply.Int(server.commands().size());
            }
            case "DOCS" -> new Reply.Pairs(List.of());
            default -> throw request.unknownSubcommand();
        };
    }

    static void requireSubcommand(Request request, int words) throws Refusal {
        if (request.size() != words) {
            throw Refusal.arity((request.name() + "|" + request.upper(1)).toLowerCase(Locale.ROOT));
        }
    }
}
