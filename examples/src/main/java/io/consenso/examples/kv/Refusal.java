// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv;

import io.consenso.ForeignText;

/** Thrown for an invalid request. The server answers with the message. */
final class Refusal extends Exception {
    private static final long serialVersionUID = 1L;

    /** Creates an exception with the complete error reply. */
    Refusal(String text) {
        super(text, null, false, false);
    }

    static Refusal syntax() {
        return new Refusal("ERR syntax error");
    }

    static Refusal arity(String command) {
        return new Refusal("ERR wrong number of arguments for '" + command + "' command");
    }

    static Refusal notAnInteger() {
        return new Refusal("ERR value is not an integer or out of range");
    }

    /** Returns an error whose message may contain any text. */
    static Refusal of(IllegalArgumentException cause) {
        return new Refusal(Reply.foreignError("ERR", ForeignText.reason(cause)).text());
    }

    Reply reply() {
        return new Reply.Failure(String.valueOf(getMessage()));
    }
}
