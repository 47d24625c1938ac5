// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.consenso.Bytes;
import io.consenso.TypedGroup;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.diagnostics.FailureAnalyzer;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.ResolvableType;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.core.io.support.SpringFactoriesLoader;

/** Starts applications that have only the starter, and closes them after the test. */
final class Apps implements AfterEachCallback {
    private static final AtomicInteger NEXT_PORT =
            new AtomicInteger(ThreadLocalRandom.current().nextInt(20_000, 30_000));

    private final List<ConfigurableApplicationContext> started = new ArrayList<>();

    /** Starts an application from classes, properties as {@code key=value}, property sources and lists of these. */
    ConfigurableApplicationContext start(Object... parts) {
        return launch(flat(List.of(parts, ConsensoAutoConfiguration.class)).toList());
    }

    private ConfigurableApplicationContext launch(List<Object> parts) {
        AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
        Map<String, Object> properties =
                new HashMap<>(Map.of("consenso.request-timeout", "2m", "consenso.election-timeout", "500ms"));
        // The tests themselves may run in a pod.
        context.getEnvironment()
                .getPropertySources()
                .remove(StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME);
        for (Object part : parts) {
            if (part instanceof Class<?> type) {
                context.register(type);
            } else if (part instanceof PropertySource<?> source) {
                context.getEnvironment().getPropertySources().addFirst(source);
            } else {
                String[] pair = ((String) part).split("=", 2);
                properties.put(pair[0], pair[1]);
            }
        }
        context.getEnvironment().getPropertySources().addLast(new MapPropertySource("test", properties));
        context.refresh();
        started.add(context);
        return context;
    }

    private static Stream<Object> flat(Object part) {
        if (part instanceof Object[] array) {
            return flat(Arrays.asList(array));
        }
        return part instanceof List<?> list ? list.stream().flatMap(Apps::flat) : Stream.of(part);
    }

    /** Returns what Boot prints when this application fails to start. */
    String failure(Object... parts) {
        Throwable thrown = catchThrowable(() -> start(parts));
        assertThat(thrown).as("the failure of the start").isNotNull();
        FailureAnalysis analysis =
                SpringFactoriesLoader.forDefaultResourceLocation().load(FailureAnalyzer.class, (_, _, _) -> {}).stream()
                        .filter(StartFailure.Analyzer.class::isInstance)
                        .findFirst()
                        .orElseThrow()
                        .analyze(thrown);
        if (analysis == null) {
            throw new AssertionError("no analysis", thrown);
        }
        return analysis.getDescription() + "\n" + analysis.getAction();
    }

    @Override
    public void afterEach(ExtensionContext ignored) {
        started.forEach(ConfigurableApplicationContext::close);
    }

    static SystemEnvironmentPropertySource variables(Map<String, Object> values) {
        return new SystemEnvironmentPropertySource(StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME, values);
    }

    static List<String> member(String id, String members, Path directory) {
        return List.of("consenso.id=" + id, "consenso.members=" + members, "consenso.data=" + directory.resolve(id));
    }

    /** Returns a free address. Its port is below those that outgoing connections take. */
    static String address() {
        while (true) {
            int port = NEXT_PORT.getAndIncrement();
            if (isFree(port)) {
                return "127.0.0.1:" + port;
            }
        }
    }

    static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return socket.isBound();
        } catch (IOException _) {
            return false;
        }
    }

    static String threeMembers() {
        return "a=" + address() + ", b=" + address() + ", c=" + address();
    }

    static long add(ApplicationContext context, long amount) {
        ResolvableType type =
                ResolvableType.forClassWithGenerics(TypedGroup.class, Long.class, Bytes.class, Long.class, Bytes.class);
        return context.<TypedGroup<Long, Bytes, Long, Bytes>>getBeanProvider(type)
                .getObject()
                .propose(amount)
                .join();
    }

    static Replica replica(ApplicationContext context, String group) {
        return context.getBean(Node.class).groups().get(group);
    }

    static boolean isReady(ApplicationContext context) {
        return context.getBean(ApplicationAvailability.class).getState(ReadinessState.class)
                != ReadinessState.REFUSING_TRAFFIC;
    }

    static void eventually(ThrowingRunnable assertion) {
        Awaitility.await().atMost(Duration.ofMinutes(2)).pollInSameThread().untilAsserted(assertion);
    }
}
