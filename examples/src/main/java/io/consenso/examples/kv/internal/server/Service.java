// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv.internal.server;

import io.consenso.Bytes;
import io.consenso.examples.kv.internal.request.Request;
import io.consenso.examples.kv.internal.store.KvCommand;
import io.consenso.examples.kv.internal.store.Refusal;
import java.util.List;

/** Decides where requests run: in one group, or in partitions. Thread-safe. */
interface Service {
    /** Converts a request. Called in the order of the requests of the connection. */
    Call call(Request request, Session session, ClientMemory clients) throws Refusal;

    /** Refuses a command of the store that cannot be part of a transaction on this node. */
    default void checkStep(Verb verb, Request request, Session session) throws Refusal {}

    /** Returns where a transaction with these keys runs. */
    Call.Target target(List<Bytes> keys, KvCommand transaction) throws Refusal;

    /** Returns the memory for an answer that describes the server or its cluster, or 0 for another request. */
    long descriptionBytes(Request request);

    /** Runs an action, and may send the commands and queries that it submits together. */
    void batch(Runnable action);
}
