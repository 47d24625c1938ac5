// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.jobs;

import java.net.InetAddress;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;
import org.springframework.stereotype.Component;

/** Stops the start if other machines could call the API without a certificate, unless a property allows that. */
@Component
class ApiAccess {
    ApiAccess(Environment environment) {
        Binder settings = Binder.get(environment);
        boolean isLocal = settings.bind("server.address", InetAddress.class)
                .map(InetAddress::isLoopbackAddress)
                .orElseGet(() -> false);
        boolean checksClients =
                settings.bind("server.ssl.enabled", Boolean.class).orElseGet(() -> true)
                        && settings.bind("server.ssl.client-auth", String.class)
                                .orElseGet(() -> "")
                                .equalsIgnoreCase("need");
        if (!isLocal
                && !checksClients
                && !settings.bind("jobs.insecure", Boolean.class).orElseGet(() -> false)) {
            throw new IllegalStateException("server.address is not a loopback address, so callers need certificates."
                    + " Configure server.ssl with client-auth=need."
                    + " To serve everyone who reaches the port, set jobs.insecure=true");
        }
    }
}
