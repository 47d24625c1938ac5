// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.thread;

import io.netty.buffer.UnpooledByteBufAllocator;

/**
 * Turns off Netty's events for the JDK Flight Recorder (JFR) where they would leak a class loader.
 *
 * <p>From Netty 4.2.20 on, the first pooled allocator adds a listener to a static list of the JDK. The listener stays
 * there until a recording begins. If an application brings its own Netty into an application server, each redeployment
 * would therefore leave all classes of that application in memory.
 */
public final class NettyJfrEvents {
    /** Netty reads this system property once, at its first use. */
    private static final String ENABLED = "io.netty.jfr.enabled";

    private static boolean hasRun;

    private NettyJfrEvents() {}

    /**
     * Initializes Netty without these events, unless the system class loader has loaded it, which is never unloaded.
     * Has no effect if the user has set the property, or if Netty is already in use. So call it wherever the library may
     * use Netty first.
     */
    public static void turnOffIfUnloadable() {
        // All class loaders share a string literal, so this lock also excludes the other applications of the JVM.
        synchronized (ENABLED) {
            if (hasRun) {
                return;
            }
            hasRun = true;
            ClassLoader loader = UnpooledByteBufAllocator.class.getClassLoader();
            if (!ClassLoader.getSystemClassLoader().equals(loader) && System.getProperty(ENABLED) == null) {
                initializeWithoutEvents();
            }
        }
    }

    private static void initializeWithoutEvents() {
        System.setProperty(ENABLED, "false");
        try {
            // Initializing any allocator makes Netty read the property.
            var _ = UnpooledByteBufAllocator.DEFAULT;
        } finally {
            System.clearProperty(ENABLED);
        }
    }
}
