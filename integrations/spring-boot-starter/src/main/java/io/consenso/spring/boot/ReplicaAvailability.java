// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot;

import io.consenso.Health;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.availability.ApplicationAvailabilityBean;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.AvailabilityState;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.availability.ReadinessState;

/**
 * Adds the health of the replicas to the availability that the application publishes. Actuator's probes report it, so the
 * health groups need no configuration.
 */
final class ReplicaAvailability extends ApplicationAvailabilityBean {
    private final Groups groups;
    private final boolean affectsReadiness;

    ReplicaAvailability(Groups groups, boolean affectsReadiness) {
        this.groups = groups;
        this.affectsReadiness = affectsReadiness;
    }

    @Override
    public <S extends AvailabilityState> @Nullable AvailabilityChangeEvent<S> getLastChangeEvent(Class<S> type) {
        Health health = groups.probe();
        if (type == LivenessState.class && !health.isLive()) {
            return new AvailabilityChangeEvent<>(health, type.cast(LivenessState.BROKEN));
        } else if (type == ReadinessState.class && affectsReadiness && !health.isReady()) {
            return new AvailabilityChangeEvent<>(health, type.cast(ReadinessState.REFUSING_TRAFFIC));
        }
        return super.getLastChangeEvent(type);
    }
}
