// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The keys, revisions and leases of etcd as one state machine on disk. Start with {@link
 * io.consenso.examples.etcd.store.EtcdStore}; {@code Layout} has the tables.
 */
@NullMarked
package io.consenso.examples.etcd.store;

import org.jspecify.annotations.NullMarked;
