// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.integration;

import io.consenso.ForeignText;
import java.util.List;
import org.slf4j.Logger;
import org.springframework.integration.leader.Candidate;
import org.springframework.integration.leader.Context;
import org.springframework.integration.leader.event.LeaderEventPublisher;
import org.springframework.integration.support.SmartLifecycleRoleController;

/**
 * Calls the candidate and the listeners of the application, and logs what they throw.
 *
 * @param controllers the listeners that start and stop the endpoints of the role
 */
record LeaderCallbacks(
        Object source,
        String role,
        Candidate candidate,
        LeaderEventPublisher events,
        List<SmartLifecycleRoleController> controllers) {
    private static final Logger LOG = ForeignText.logger(ConsensoLeaderInitiator.class);

    void publishGranted(Context context) {
        call("A listener of OnGrantedEvent", () -> events.publishOnGranted(source, context, role));
    }

    /** Returns false if the candidate cannot lead. */
    boolean onGranted(Context context) {
        try {
            candidate.onGranted(context);
            return true;
        } catch (InterruptedException _) {
            return false;
        } catch (Throwable e) {
            LOG.warn("Candidate.onGranted failed, so this process gives up the role {}", quotedRole(), e);
            return false;
        }
    }

    void onRevoked(Context context) {
        call("Candidate.onRevoked", () -> candidate.onRevoked(context));
    }

    void publishRevoked(Context context) {
        call("A listener of OnRevokedEvent", () -> events.publishOnRevoked(source, context, role));
    }

    /** Stops the endpoints without an event, which would have to pass the listeners before their controller. */
    void stopEndpoints() {
        for (SmartLifecycleRoleController controller : controllers) {
            if (mayRunEndpoints(controller)) {
                call("Stopping the endpoints", () -> controller.stopLifecyclesInRole(role));
            }
        }
    }

    private boolean mayRunEndpoints(SmartLifecycleRoleController controller) {
        try {
            return !controller.noEndpointsRunning(role);
        } catch (RuntimeException _) {
            // It fails for endpoints with equal names.
            return true;
        }
    }

    String quotedRole() {
        return ForeignText.quoted(role);
    }

    private void call(String what, Runnable callback) {
        try {
            callback.run();
        } catch (Throwable e) {
            LOG.warn("{} failed for the role {}", what, quotedRole(), e);
        }
    }
}
