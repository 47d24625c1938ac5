// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.advice;

/** Marks a listener that logs the leaders of many groups together. Its replica then does not log its own leader. */
public interface LogsLeaders {}
