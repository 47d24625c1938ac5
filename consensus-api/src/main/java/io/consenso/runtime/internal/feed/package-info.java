// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Keeps the events of a group, and delivers them to subscribers and named consumers. */
@NullMarked
package io.consenso.runtime.internal.feed;

import org.jspecify.annotations.NullMarked;
