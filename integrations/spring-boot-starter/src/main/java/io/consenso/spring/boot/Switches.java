// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot;

import io.consenso.Internal;
import io.consenso.Words;
import java.util.Optional;
import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.boot.autoconfigure.condition.SpringBootCondition;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** Reads switches before the properties are bound. For {@code @ConditionalOnProperty}, all but "false" would be on. */
@Internal
public final class Switches {
    private Switches() {}

    /** Returns empty if the property is missing or blank. Fails the start if it is no switch. */
    public static Optional<Boolean> find(Environment environment, String property) {
        return Optional.ofNullable(
                        Binder.get(environment).bind(property, String.class).orElse(null))
                .filter(text -> !text.isBlank())
                .map(text -> StartFailure.checking(property, () -> Words.isOn(text)));
    }

    /** The first property that is set decides. Without any, the switch is on. */
    private static ConditionOutcome outcome(ConditionContext context, String... properties) {
        for (String property : properties) {
            Optional<Boolean> isOn = find(context.getEnvironment(), property);
            if (isOn.isPresent()) {
                return new ConditionOutcome(isOn.get(), property + " is " + isOn.get());
            }
        }
        return ConditionOutcome.match(properties[0] + " is not set");
    }

    static final class OnCoordination extends SpringBootCondition {
        @Override
        public ConditionOutcome getMatchOutcome(ConditionContext context, AnnotatedTypeMetadata metadata) {
            return outcome(context, "consenso.coordination.enabled");
        }
    }

    /** Does what {@code @ConditionalOnEnabledHealthIndicator} does, whose package differs between Boot 3 and 4. */
    static final class OnHealth extends SpringBootCondition {
        @Override
        public ConditionOutcome getMatchOutcome(ConditionContext context, AnnotatedTypeMetadata metadata) {
            return outcome(context, "management.health.consenso.enabled", "management.health.defaults.enabled");
        }
    }
}
