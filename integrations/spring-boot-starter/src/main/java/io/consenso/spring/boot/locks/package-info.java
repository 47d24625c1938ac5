// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Auto-configurations that give ShedLock and Spring Integration their locks, if the application has them. */
@NullMarked
package io.consenso.spring.boot.locks;

import org.jspecify.annotations.NullMarked;
