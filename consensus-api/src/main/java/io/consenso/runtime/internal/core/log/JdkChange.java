// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.log;

import io.consenso.ForeignText;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.proto.JdkRecord;
import java.time.Duration;
import java.util.Optional;

/**
 * Remembers that a replica has changed its JDK. Time zones and locales differ between JDKs, so the same build of an
 * application may then compute other results. Only messages depend on this.
 */
public final class JdkChange {
    /** A rollout may take weeks. After this time, the change is no longer a likely cause of a difference. */
    private static final long RECENT_MILLIS = Duration.ofDays(30).toMillis();

    private JdkChange() {}

    /** Updates the stored record for the JDK that runs now. Call it at the start of a replica. */
    public static void record(StoredState stored, ReplicaContext context) {
        JdkRecord last = stored.jdk();
        String running = context.host().jdkVersion();
        JdkRecord.Builder now = JdkRecord.newBuilder().setVersion(running);
        if (running.isEmpty() || last.getVersion().isEmpty()) {
            stored.setJdk(now.build());
        } else if (!running.equals(last.getVersion())) {
            stored.setJdk(now.setFormer(last.getVersion())
                    .setChangedMillis(context.host().wallMillis())
                    .build());
        }
    }

    /** Returns a sentence for the message about a difference, if the JDK has changed recently. */
    public static Optional<String> asCause(StoredState stored, ReplicaContext context) {
        return Optional.of(stored.jdk())
                .filter(jdk -> !jdk.getFormer().isEmpty()
                        && context.host().wallMillis() - jdk.getChangedMillis() < RECENT_MILLIS)
                .map(jdk -> ForeignText.line("A likely cause is that the JDK of " + context.self()
                        + " has changed from " + jdk.getFormer() + " to " + jdk.getVersion()
                        + ". That is a new build, because time zones and locales differ between JDKs"));
    }
}
