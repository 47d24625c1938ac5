// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * A server that speaks the v3 API of etcd, well enough for Kubernetes. It is an example, and no replacement for etcd in
 * production. This package has the command line.
 */
@NullMarked
package io.consenso.examples.etcd;

import org.jspecify.annotations.NullMarked;
