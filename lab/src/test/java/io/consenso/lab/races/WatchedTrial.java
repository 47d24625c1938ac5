// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.races;

import io.consenso.examples.Protocol;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** The trials that run under the check. Together they reach most classes that have a lock. */
enum WatchedTrial {
    PLAIN("--faulty-seconds=8", "--replicas=3", "--groups=1", "--featured=0"),
    FEATURES("--faulty-seconds=8", "--featured=100"),
    STYLES("--faulty-seconds=8", "--style=semi-active,passive", "--replicas=3", "--witness"),
    AUTOPILOT("--faulty-seconds=8", "--autopilot"),
    PARTITIONS("--faulty-seconds=8", "--partitions"),
    RECIPES("--recipes"),
    OVERLOAD("--overload"),
    ARCHIVE {
        @Override
        void run(ClassLoader classes, Protocol engine, long seed) throws ReflectiveOperationException {
            call(classes, RUNTIME_TESTS + "archivetrial.ArchiveTrial", "run", protocol(classes, engine), seed);
        }
    },
    PREFETCH {
        @Override
        void run(ClassLoader classes, Protocol engine, long seed) throws ReflectiveOperationException {
            call(classes, RUNTIME_TESTS + "prefetch.PrefetchTrial", "run", protocol(classes, engine), seed);
        }
    },
    STANDBY {
        @Override
        void run(ClassLoader classes, Protocol engine, long seed) throws ReflectiveOperationException {
            Map<String, Long> cases = new TreeMap<>();
            call(classes, RUNTIME_TESTS + "standbytrial.StandbyTrial", "run", protocol(classes, engine), seed, cases);
        }
    };

    private static final String RUNTIME_TESTS = "io.consenso.tests.runtime.";

    @SuppressWarnings("ImmutableEnumChecker") // List.of
    private final List<String> options;

    /** @param options those of {@code lab/simulate} */
    WatchedTrial(String... options) {
        this.options = List.of(options);
    }

    /** Runs one seed with the classes of this loader. Throws if the trial itself fails. */
    void run(ClassLoader classes, Protocol engine, long seed) throws ReflectiveOperationException {
        List<String> all = new ArrayList<>(options);
        all.addAll(List.of("--threads=1", "--engine=" + engine.word(), "--seed=" + seed));
        PrintStream out = System.out;
        ByteArrayOutputStream report = new ByteArrayOutputStream();
        System.setOut(new PrintStream(report, true, StandardCharsets.UTF_8));
        try {
            Object arguments = all.toArray(String[]::new);
            if (!call(classes, "io.consenso.lab.simulate.Simulate", "execute", arguments)
                    .equals(0)) {
                throw new IllegalStateException(report.toString(StandardCharsets.UTF_8));
            }
        } finally {
            System.setOut(out);
        }
    }

    String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    private static Object protocol(ClassLoader classes, Protocol engine) throws ReflectiveOperationException {
        return classes.loadClass(RUNTIME_TESTS + "fixture.Protocol")
                .getField(engine.name())
                .get(null);
    }

    private static Object call(ClassLoader classes, String type, String name, Object... arguments)
            throws ReflectiveOperationException {
        for (Method method : classes.loadClass(type).getDeclaredMethods()) {
            if (method.getName().equals(name) && method.getParameterCount() == arguments.length) {
                method.setAccessible(true);
                return method.invoke(null, arguments);
            }
        }
        throw new NoSuchMethodException(type + "." + name);
    }
}
