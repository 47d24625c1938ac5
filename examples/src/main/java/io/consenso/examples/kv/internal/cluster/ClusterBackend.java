// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv.internal.cluster;

import io.consenso.GroupCalls;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/**
 * The parts of a node with partitions that the server uses.
 *
 * @param partitions returns the calls of a partition, wherever it is
 * @param answerBytesMax the longest answer to a query
 * @param status returns further fields for INFO
 */
public record ClusterBackend(
        IntFunction<GroupCalls> partitions,
        Supplier<Topology> topology,
        LocalCopies copies,
        long answerBytesMax,
        Supplier<Map<String, Object>> status) {}
