// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.engine.Engine;
import io.consenso.engine.EngineFactory;
import org.junit.jupiter.api.Test;

/** A default method that is not forwarded would hide the behavior of the engine from every simulation. */
class ForwardingTest {
    @Test
    void aFactoryForwardsEveryMethod() {
        assertThat(ForwardingFactory.class.getMethods())
                .filteredOn(method -> method.getDeclaringClass() == EngineFactory.class)
                .isEmpty();
    }

    @Test
    void anEngineForwardsEveryMethod() {
        assertThat(ForwardingEngine.class.getMethods())
                .filteredOn(method -> method.getDeclaringClass() == Engine.class)
                .isEmpty();
    }
}
