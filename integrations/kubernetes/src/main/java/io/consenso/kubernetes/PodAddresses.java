// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.kubernetes;

import io.consenso.ForeignText;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Asks the API server for the IP addresses of pods. Thread-safe. */
final class PodAddresses {
    /** Limits the requests for a pod that is down. */
    static final long KEEP_NANOS = Duration.ofMillis(500).toNanos();

    /** After a failure, callers go on to DNS at once for this long. */
    static final long PAUSE_NANOS = Duration.ofSeconds(5).toNanos();

    private static final String OCTET = "(?:25[0-5]|2[0-4]\\d|1?\\d?\\d)";

    /** Matches only literals, for which the JDK asks no name server. */
    private static final Pattern POD_IP = Pattern.compile(
            "\"podIP\"\\s*:\\s*\"(" + OCTET + "(?:\\." + OCTET + "){3}|[0-9a-fA-F]{0,4}:[0-9a-fA-F:.]{1,40})\"");

    private final ApiClient api;
    private final String namespace;
    private final LongSupplier nanoClock;
    private final Map<String, Answer> recent = new HashMap<>();
    private long failedAtNanos;
    private boolean isFailureLogged;

    private record Answer(long atNanos, Optional<InetAddress> address) {}

    PodAddresses(ApiClient api, String namespace, LongSupplier nanoClock) {
        this.api = api;
        this.namespace = namespace;
        this.nanoClock = nanoClock;
        failedAtNanos = nanoClock.getAsLong() - PAUSE_NANOS;
    }

    /** Returns empty if the pod does not exist, has no address yet, or the server fails. */
    synchronized Optional<InetAddress> of(String pod) {
        long now = nanoClock.getAsLong();
        recent.values().removeIf(answer -> now - answer.atNanos() >= KEEP_NANOS);
        if (now - failedAtNanos < PAUSE_NANOS) {
            return Optional.empty();
        }
        try {
            Answer answer = recent.get(pod);
            if (answer == null) {
                answer = new Answer(now, ask(pod));
                recent.put(pod, answer);
                isFailureLogged = false;
            }
            return answer.address();
        } catch (IOException e) {
            failedAtNanos = nanoClock.getAsLong();
            logOnce(pod, e);
            return Optional.empty();
        }
    }

    private Optional<InetAddress> ask(String pod) throws IOException {
        Response response = api.get("/api/v1/namespaces/" + namespace + "/pods/" + pod);
        if (response.status() == 404) {
            return Optional.empty();
        } else if (response.status() != 200) {
            throw new IOException("the Kubernetes API answers " + response.status()
                    + (response.status() == 403 ? "; the service account needs the verb get on this pod" : ""));
        }
        // A label may have the same name, but the status comes last.
        String ip = "";
        Matcher field = POD_IP.matcher(response.body());
        while (field.find()) {
            ip = field.group(1);
        }
        return ip.isEmpty()
                ? Optional.empty()
                : Optional.of(InetAddress.getByName(ip.contains(":") ? "[" + ip + "]" : ip));
    }

    private void logOnce(String pod, IOException failure) {
        if (!isFailureLogged) {
            isFailureLogged = true;
            System.getLogger(StatefulSetMembers.class.getName())
                    .log(
                            Level.WARNING,
                            "cannot get the address of the pod " + pod + ": " + ForeignText.reason(failure));
        }
    }

    void disconnect() {
        api.disconnect();
    }
}
