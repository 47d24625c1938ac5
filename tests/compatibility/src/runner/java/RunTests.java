// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.TestSource;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/**
 * Runs tests of a release, without the tag {@code long}. Takes a file for the results, and classes or {@code Class#method}; a {@code !} in front leaves one out. Writes a
 * line for each test with its status, name, milliseconds and message, and then {@code END}.
 */
public final class RunTests implements TestExecutionListener {
    private static final int MESSAGE_LENGTH_MAX = 2000;

    private final PrintStream results;
    private final Map<TestIdentifier, Long> startNanos = new ConcurrentHashMap<>();
    private TestPlan plan;

    private RunTests(PrintStream results) {
        this.results = results;
    }

    public static void main(String[] args) throws IOException {
        try (PrintStream results = new PrintStream(args[0], StandardCharsets.UTF_8)) {
            var request = LauncherDiscoveryRequestBuilder.request()
                    .selectors(Arrays.stream(args)
                            .skip(1)
                            .filter(test -> !test.startsWith("!"))
                            .map(test -> test.replaceAll("#.*", ""))
                            .distinct()
                            .map(DiscoverySelectors::selectClass)
                            .toList())
                    .filters(TagFilter.excludeTags("long"), only(List.of(args)));
            LauncherFactory.create().execute(request.build(), new RunTests(results));
            results.println("END");
        }
        // A failed test may have left threads.
        System.exit(0);
    }

    private static PostDiscoveryFilter only(List<String> tests) {
        return test -> {
            if (!(test.getSource().orElse(null) instanceof MethodSource method)) {
                return FilterResult.included(null);
            }
            String name = method.getClassName() + "#" + method.getMethodName();
            return FilterResult.includedIf(!tests.contains("!" + name)
                    && (tests.contains(name) || tests.contains(name.replaceAll("[$#].*", ""))));
        };
    }

    @Override
    public void testPlanExecutionStarted(TestPlan started) {
        plan = started;
    }

    @Override
    public void executionStarted(TestIdentifier test) {
        startNanos.put(test, System.nanoTime());
        results.println("STARTED " + name(test));
        results.flush();
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        long millis = (System.nanoTime() - startNanos.remove(test)) / 1_000_000;
        if (test.isTest() || result.getStatus() == TestExecutionResult.Status.FAILED) {
            String message =
                    result.getThrowable().map(String::valueOf).orElse("").replaceAll("\\s+", " ");
            results.println(result.getStatus() + " " + name(test) + " " + millis + " "
                    + message.substring(0, Math.min(message.length(), MESSAGE_LENGTH_MAX)));
            results.flush();
            result.getThrowable().ifPresent(failure -> {
                System.out.println(result.getStatus() + " " + name(test) + " " + test.getDisplayName());
                failure.printStackTrace(System.out);
            });
        }
    }

    /** All cases of a method have one name. */
    private String name(TestIdentifier test) {
        TestSource source = test.getSource().orElse(null);
        if (source instanceof MethodSource method) {
            return method.getClassName() + "#" + method.getMethodName();
        } else if (source instanceof ClassSource type) {
            return type.getClassName();
        }
        return plan.getParent(test).map(this::name).orElse(test.getUniqueId());
    }
}
