// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot;

import io.consenso.ForeignText;
import io.consenso.Internal;
import io.consenso.Words;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.boot.autoconfigure.condition.SpringBootCondition;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.util.ClassUtils;

/**
 * Reads switches before the properties are bound. For {@code @ConditionalOnProperty}, all but "false" would be on.
 *
 * @hidden
 */
@Internal
@SuppressWarnings("InvalidBlockTag")
public final class Switches {
    private static final Logger LOG = ForeignText.logger(Switches.class);

    private Switches() {}

    /** Returns empty if the property is missing or blank. Fails the start if it is no switch. */
    public static Optional<Boolean> find(Environment environment, String property) {
        return text(environment, property).map(text -> StartFailure.checking(property, () -> Words.isOn(text)));
    }

    private static Optional<String> text(Environment environment, String property) {
        return Optional.ofNullable(
                        Binder.get(environment).bind(property, String.class).orElse(null))
                .filter(text -> !text.isBlank());
    }

    private static Optional<ConditionOutcome> outcome(Environment environment, String property) {
        return text(environment, property).map(text -> {
            Optional<Boolean> isOn = Words.asSwitch(text);
            if (isOn.isEmpty()) {
                LOG.warn("{} is {}, which is no switch, and counts as true", property, ForeignText.quoted(text));
            }
            return new ConditionOutcome(isOn.orElse(true), property + " is " + isOn.orElse(true));
        });
    }

    static final class OnCoordination extends SpringBootCondition {
        @Override
        public ConditionOutcome getMatchOutcome(ConditionContext context, AnnotatedTypeMetadata metadata) {
            String property = "consenso.coordination.enabled";
            boolean isOn = find(context.getEnvironment(), property).orElse(true);
            return new ConditionOutcome(isOn, property + " is " + isOn);
        }
    }

    /** Unlike {@code @ConditionalOnEnabledHealthIndicator}, accepts every spelling of a switch, and heeds groups. */
    static final class OnHealth extends SpringBootCondition {
        @Override
        public ConditionOutcome getMatchOutcome(ConditionContext context, AnnotatedTypeMetadata metadata) {
            Environment environment = context.getEnvironment();
            return outcome(environment, "management.health.consenso.enabled")
                    .or(() -> outcome(environment, "management.health.defaults.enabled")
                            .filter(_ -> !isInHealthGroup(environment)))
                    .orElseGet(() -> ConditionOutcome.match("the health indicator of Consenso is not turned off"));
        }

        /** Boot does not start if a health group names an indicator that is missing. */
        private static boolean isInHealthGroup(Environment environment) {
            return Setting.allOf(environment).stream()
                    .filter(setting -> setting.lettersFrom(0).matches("managementendpointhealthgroup.*(in|ex)clude"))
                    .flatMap(setting -> Stream.of(
                            environment.resolvePlaceholders(setting.text()).split(",", -1)))
                    .anyMatch(name -> name.strip().equals("consenso"));
        }
    }

    /** Actuator always has a registry of observations, but an application without tracing should not pay for them. */
    static final class OnObservations extends SpringBootCondition {
        @Override
        public ConditionOutcome getMatchOutcome(ConditionContext context, AnnotatedTypeMetadata metadata) {
            boolean hasTracing = ClassUtils.isPresent("io.micrometer.tracing.Tracer", context.getClassLoader());
            return outcome(context.getEnvironment(), "management.observations.enable.consenso")
                    .or(() -> outcome(context.getEnvironment(), "management.observations.enable.all"))
                    .orElseGet(() -> new ConditionOutcome(
                            hasTracing, "Micrometer Tracing is " + (hasTracing ? "present" : "absent")));
        }
    }
}
