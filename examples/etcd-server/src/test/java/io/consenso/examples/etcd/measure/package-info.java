// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The measurements of {@code lab/bench etcd}. The members of this server start through {@code examples/etcd}, so they
 * have the options that users get. The client has one thread, and one connection to each member.
 */
@NullMarked
package io.consenso.examples.etcd.measure;

import org.jspecify.annotations.NullMarked;
