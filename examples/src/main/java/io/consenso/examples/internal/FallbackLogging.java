// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.internal;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ConfiguratorRank;
import ch.qos.logback.classic.util.DefaultJoranConfigurator;
import ch.qos.logback.core.joran.spi.JoranException;
import ch.qos.logback.core.spi.ContextAwareBase;
import java.util.Objects;

/**
 * Configures Logback only if nothing else does. A {@code logback.xml} in this jar would compete with that of a program that
 * has the jar on its class path, and would replace the defaults of Spring Boot.
 */
@ConfiguratorRank(ConfiguratorRank.FALLBACK)
public final class FallbackLogging extends ContextAwareBase implements Configurator {
    @Override
    public ExecutionStatus configure(LoggerContext loggers) {
        DefaultJoranConfigurator files = new DefaultJoranConfigurator();
        files.setContext(loggers);
        if (files.configure(loggers) != ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY) {
            try {
                files.configureByResource(
                        Objects.requireNonNull(FallbackLogging.class.getResource("/logback-examples.xml")));
            } catch (JoranException e) {
                throw new IllegalStateException(e);
            }
        }
        return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
    }
}
