// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** A job queue with a REST API, leases and retries, an outbox and an event stream. */
@NullMarked
package io.consenso.examples.jobs;

import org.jspecify.annotations.NullMarked;
