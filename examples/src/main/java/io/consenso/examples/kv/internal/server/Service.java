// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv.internal.server;

import io.consenso.examples.kv.internal.request.Request;
import io.consenso.examples.kv.internal.store.Refusal;

/** Decides where requests run: in one group, or in partitions. Thread-safe. */
interface Service {
    /** Converts a request. Called in the order of the requests of the connection. */
    Call call(Request request, Session session, ClientMemory clients) throws Refusal;

    /** Returns the memory for an answer that describes the server or its cluster, or 0 for another request. */
    long descriptionBytes(Request request);

    /** Runs an action, and may send the commands and queries that it submits together. */
    void batch(Runnable action);
}
