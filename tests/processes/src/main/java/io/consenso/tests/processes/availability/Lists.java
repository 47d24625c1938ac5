// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.availability;

import io.consenso.GroupCalls;
import java.util.List;
import java.util.concurrent.ExecutionException;

/**
 * Uses the state machine of an example as lists of numbers that only grow. Each method throws {@link
 * ExecutionException} if a request fails, and {@link IllegalStateException} if an answer is wrong in itself.
 */
interface Lists {
    /** Creates empty lists. It can be repeated after a failure. */
    default void create(GroupCalls group, List<String> names) throws ExecutionException, InterruptedException {}

    /** Returns the new length. */
    long append(GroupCalls group, String name, long token) throws ExecutionException, InterruptedException;

    long length(GroupCalls group, String name) throws ExecutionException, InterruptedException;

    List<Long> tokens(GroupCalls group, String name) throws ExecutionException, InterruptedException;
}
