// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;

/**
 * Runs all groups of a Spring test in memory, whatever the properties say about members and clients. The context opens no
 * port and no data directory, and shares nothing with other contexts. Each group has a leader before the first test runs.
 *
 * <p>The application is the member {@code a}. Each other member has its own instance of each state machine, created from
 * the same bean definition. Inject {@link InMemoryCluster} to let a leader fail. A named consumer runs on all members if you
 * add it through the injected {@code TypedGroup}.
 */
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@ImportAutoConfiguration
public @interface InMemoryConsenso {
    /** Returns the number of members, from 1 to 9. */
    int members() default 3;
}
