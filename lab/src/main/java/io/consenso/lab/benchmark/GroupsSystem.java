// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.benchmark;

import java.io.IOException;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/** Three nodes of a consensus library in this process, on which many groups run. Their state machines are trivial. */
public interface GroupsSystem extends AutoCloseable {
    /** One group with a replica on each node. */
    interface Group {
        /** Submits a command to the leader. Completes after a majority has synced it and the leader has applied it. */
        CompletableFuture<?> write(byte[] command);

        /** Returns a number that changes with each election. */
        long epoch();
    }

    /** Starts this number of further groups, and waits until each has a leader. */
    List<Group> start(int count) throws IOException, InterruptedException;

    /** Returns the number of frames that all nodes have sent, or empty if the library does not count them. */
    default OptionalLong framesSent() {
        return OptionalLong.empty();
    }

    @Override
    void close() throws IOException;
}
