// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.race;

import java.lang.annotation.ElementType;
import java.lang.annotation.Target;

/** Marks a field that threads share without any order, on purpose. The check for data races skips it. */
@Target(ElementType.FIELD)
public @interface Racy {
    /** Says why an outdated value does no harm. */
    String value();
}
