// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** A group with the autopilot goes through the events of a StatefulSet. */
@NullMarked
package io.consenso.tests.processes.autopilot;

import org.jspecify.annotations.NullMarked;
