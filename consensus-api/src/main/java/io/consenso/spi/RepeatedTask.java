// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spi;

import io.consenso.Internal;

/**
 * A task that is submitted to one lane again and again. The lane may keep it between its runs, until it is closed.
 *
 * @hidden
 */
@Internal
@SuppressWarnings("InvalidBlockTag")
public interface RepeatedTask extends Runnable {}
