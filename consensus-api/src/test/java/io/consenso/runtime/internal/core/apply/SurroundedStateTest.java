// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.apply;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Method;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SurroundedStateTest {
    /** A default method of an interface would run instead of the application's own. */
    @ParameterizedTest
    @ValueSource(
            classes = {SurroundedState.Active.class, SurroundedState.Deciding.class, SurroundedState.Primary.class})
    void everyMethodOfAStyleReachesTheApplication(Class<?> surrounded) {
        assertThat(surrounded.getMethods()).noneMatch(Method::isDefault);
    }
}
