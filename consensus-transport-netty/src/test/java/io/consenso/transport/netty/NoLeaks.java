// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.util.LeakPresenceDetector;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Fails a test that leaks a buffer or a thread. Runs after the test's own clean-up. */
@SuppressWarnings("exports") // public only for the tests in the packages below
public final class NoLeaks implements AfterEachCallback {
    public NoLeaks() {}

    @Override
    public void afterEach(ExtensionContext context) {
        // A thread may still be listed for a moment after it has ended.
        Await.until(() -> eventLoopThreads().length == 0);
        assertThat(eventLoopThreads()).isEmpty();
        LeakPresenceDetector.check();
    }

    static String[] eventLoopThreads() {
        return Thread.getAllStackTraces().keySet().stream()
                .map(Thread::getName)
                .filter(name -> name.startsWith("consenso-transport-"))
                .toArray(String[]::new);
    }
}
