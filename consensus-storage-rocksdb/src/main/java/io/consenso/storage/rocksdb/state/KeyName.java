// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.state;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Keeps the former name of a renamed enum constant in the keys of tables and indexes that are given by their class.
 *
 * <pre>{@code
 * enum State { NEW, @KeyName("ON_HOLD") @JsonProperty("ON_HOLD") BLOCKED, SHIPPED }
 * }</pre>
 *
 * <p>Such a key contains the position of the constant and a hash of its Java name. It does not use a codec, so the
 * annotations of Jackson have no effect on it.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.FIELD)
public @interface KeyName {
    /** Returns the Java name that the constant had when it was first stored. */
    String value();
}
