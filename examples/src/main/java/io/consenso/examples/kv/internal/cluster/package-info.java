// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** The slots of Redis Cluster, and what the nodes of a partitioned store tell each other about their copies. */
@NullMarked
package io.consenso.examples.kv.internal.cluster;

import org.jspecify.annotations.NullMarked;
