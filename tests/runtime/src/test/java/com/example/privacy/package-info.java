// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Applications outside the packages of the library, because the library trusts the exceptions of its own packages. */
@NullMarked
package com.example.privacy;

import org.jspecify.annotations.NullMarked;
