// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.cloud.CloudPlatform;
import org.springframework.core.env.Environment;

/** What the process is. */
enum Mode {
    MEMBER,
    CLIENT,
    /** One replica in memory, for development. */
    LOCAL,
    /** Several members in memory, see {@link InMemoryConsenso}. */
    TEST;

    private static final String ADDRESSES = "consenso.client.addresses";

    /** Each of these shows that the process is meant to have peers, even if its value is blank. */
    private static final List<String> OF_A_CLUSTER = List.of(
            "consenso.id",
            "consenso.members",
            "consenso.data",
            "consenso.listen",
            "consenso.witnesses",
            "consenso.autopilot.members",
            "consenso.autopilot.address",
            "consenso.tls.bundle",
            ADDRESSES);

    static Mode of(Environment environment, BeanFactory beans) {
        if (beans.containsBean(InMemoryCluster.BEAN)) {
            return TEST;
        } else if (PropertyText.find(environment, ADDRESSES)
                .flatMap(items -> PropertyText.list(ADDRESSES, items))
                .isPresent()) {
            return CLIENT;
        }
        return OF_A_CLUSTER.stream()
                        .anyMatch(key -> PropertyText.find(environment, key).isPresent())
                ? MEMBER
                : LOCAL;
    }

    /** Returns whether a test or {@code consenso.local} asks for replicas in memory. A wrong setting does little harm there. */
    boolean isInMemoryByChoice(Environment environment) {
        return this == TEST
                || (this == LOCAL
                        && Switches.find(environment, "consenso.local").orElse(false));
    }

    /** Throws if this is the local mode, and several processes might run in it by mistake. */
    void requireAllowed(Environment environment, @Nullable Boolean local) {
        if (this != LOCAL || Boolean.TRUE.equals(local)) {
            return;
        }
        CloudPlatform platform = CloudPlatform.getActive(environment);
        if (local != null) {
            throw notLocal("consenso.local is false");
        } else if (platform != null && platform != CloudPlatform.NONE) {
            throw notLocal("the application runs on " + platform);
        } else if (environment.matchesProfiles("prod", "production")) {
            throw notLocal("a profile for production is active");
        }
    }

    /**
     * Throws if this is the local mode only because a key of a cluster is indented below another section, or has the prefix
     * of the artifacts.
     */
    void requireNoneMisplaced(Environment environment, List<Setting> settings) {
        if (this == LOCAL && !isInMemoryByChoice(environment)) {
            settings.forEach(Mode::requireNotMisplaced);
        }
    }

    private static void requireNotMisplaced(Setting setting) {
        String text = ("." + setting.key()).replace(".consensus.", ".consenso.");
        for (String key : OF_A_CLUSTER) {
            if (text.endsWith("." + key)) {
                throw new StartFailure(
                        "Consenso is not configured, but " + setting + " is set. Did you mean " + key + "?",
                        "Correct the key or its indentation. For one replica in memory, set consenso.local=true.");
            }
        }
    }

    private static StartFailure notLocal(String reason) {
        return new StartFailure(
                "Consenso is not configured, and " + reason
                        + ". Each process would have its own state and hold every lock.",
                "Set consenso.id, consenso.members and consenso.data, or " + ADDRESSES
                        + ". In a test, add @InMemoryConsenso."
                        + " For one replica in memory, set consenso.local=true.");
    }
}
