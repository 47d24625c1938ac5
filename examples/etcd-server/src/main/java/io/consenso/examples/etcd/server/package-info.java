// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** etcd's services over gRPC. {@link io.consenso.examples.etcd.server.Etcd} turns their requests into calls of the group. */
@NullMarked
package io.consenso.examples.etcd.server;

import org.jspecify.annotations.NullMarked;
