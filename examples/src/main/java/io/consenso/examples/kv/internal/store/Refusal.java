// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv.internal.store;

import io.consenso.ForeignText;

/** Thrown for an invalid request. The server answers with the message. */
public final class Refusal extends Exception {
    private static final long serialVersionUID = 1L;

    /** Creates an exception with the complete error reply. */
    public Refusal(String text) {
        super(text, null, false, false);
    }

    public static Refusal syntax() {
        return new Refusal("ERR syntax error");
    }

    public static Refusal arity(String command) {
        return new Refusal("ERR wrong number of arguments for '" + command + "' command");
    }

    public static Refusal notAnInteger() {
        return new Refusal("ERR value is not an integer or out of range");
    }

    /** Returns an error whose message may contain any text. */
    public static Refusal of(IllegalArgumentException cause) {
        return new Refusal(Reply.foreignError("ERR", ForeignText.reason(cause)).text());
    }

    public Reply reply() {
        return new Reply.Failure(String.valueOf(getMessage()));
    }
}
