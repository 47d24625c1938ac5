// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli.internal.log;

import io.consenso.runtime.internal.history.commandlog.CommandReader;

/**
 * The log of a group or of one partition.
 *
 * @param committedIndex the last entry that is known to be committed
 */
public record GroupLog(String group, CommandReader reader, long committedIndex) {}
