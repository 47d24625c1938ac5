// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.internal;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.util.ContextInitializer;
import ch.qos.logback.core.ConsoleAppender;
import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;

class FallbackLoggingTest {
    /** Describes the root logger that Logback configures. */
    public static final class Root implements Callable<String> {
        @Override
        public String call() throws Exception {
            LoggerContext loggers = new LoggerContext();
            new ContextInitializer(loggers).autoConfig();
            Logger root = loggers.getLogger(Logger.ROOT_LOGGER_NAME);
            return root.getLevel() + " "
                    + ((ConsoleAppender<?>) root.iteratorForAppenders().next()).getTarget();
        }
    }

    @Test
    void theConfigurationOfAProgramWins() throws Exception {
        assertThat(FallbackLogging.class.getResource("/logback.xml")).isNull();
        assertThat(new Root().call()).startsWith(Level.WARN.toString());
    }

    @Test
    void withoutOneTheExamplesLogToStandardError() throws Exception {
        List<URL> path = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            path.add(Path.of(entry).toUri().toURL());
        }
        try (var loader = new URLClassLoader(path.toArray(URL[]::new), ClassLoader.getPlatformClassLoader()) {
            @Override
            public URL getResource(String name) {
                return super.getResource(name.replace("logback-test.xml", "missing"));
            }
        }) {
            Callable<?> root = (Callable<?>)
                    loader.loadClass(Root.class.getName()).getConstructor().newInstance();
            assertThat(root.call()).isEqualTo("INFO System.err");
        }
    }
}
