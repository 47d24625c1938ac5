// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.benchmark;

import io.consenso.lab.benchmark.Results.Workload;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * What is measured, as options {@code name=value}. The option {@code short} replaces the defaults by those for a run of
 * about six minutes.
 */
final class Plan {
    private static final List<String> TESTS = List.of("write", "open", "read");

    private final Map<String, String> options = new LinkedHashMap<>();

    /** Throws {@link IllegalArgumentException} if there is an unknown option. */
    Plan(List<String> arguments) {
        boolean brief = arguments.contains("short");
        options.put("systems", String.join(",", Systems.names()));
        options.put("rounds", brief ? "1" : "5");
        // Above 1, the systems of a round stay started, and repeat their measurements this often, one after the other.
        options.put("turns", "1");
        // Descending, because a compiler that is still at work disturbs the smallest load most.
        options.put("inflight", brief ? "1024,64,1" : "1024,256,64,16,1");
        options.put("bytes", brief ? "128" : "128,1024");
        options.put("tests", String.join(",", TESTS)); // open is the open loop
        options.put("seconds", brief ? "1" : "5"); // for one figure
        options.put("warmup", brief ? "5" : "90"); // at most, in seconds
        options.put("readwarmup", ""); // the same before the reads; warmup by default
        options.put("commands", "1000000"); // in the log before a restart
        options.put("failovers", brief ? "0" : "3"); // of each kind and round; 0 leaves out the restart too
        options.put("jvm", ""); // options for all processes, separated by spaces
        options.put("peers", ""); // the jar with the other libraries
        options.put("jars", ""); // NAME=PATH,...: the jars of the lab for the systems that end in @NAME
        options.put("reference", ""); // the NAME of a build; the run fails if a request costs much more than there
        options.put("commit", "unknown"); // of Consenso, for the report
        options.put("out", "benchmark-report");
        for (String argument : arguments) {
            String[] parts = argument.split("=", 2);
            if (parts.length == 2 && options.containsKey(parts[0])) {
                options.put(parts[0], parts[1]);
            } else if (!argument.equals("short")) {
                throw new IllegalArgumentException("unknown option '" + argument + "'; options are short " + this);
            }
        }
        if (!TESTS.containsAll(texts("tests")) || (includes("open") && !includes("write"))) {
            throw new IllegalArgumentException("tests are " + String.join(",", TESTS) + ", and open needs write");
        }
        if (number("turns") < 1 || (number("turns") > 1 && number("failovers") > 0)) {
            throw new IllegalArgumentException("turns is at least 1, and more need failovers=0");
        }
        if (!text("reference").isEmpty()
                && (comparedSystems().isEmpty() || closedLoops().isEmpty())) {
            throw new IllegalArgumentException(
                    "reference needs a load, and a system in two builds, such as consenso-raft,consenso-raft@"
                            + text("reference"));
        }
    }

    /** Returns the systems that are also measured in the build {@code reference}. */
    List<String> comparedSystems() {
        List<String> all = texts("systems");
        return all.stream()
                .filter(system -> {
                    String inReference = Systems.inBuild(system, text("reference"));
                    return !system.equals(inReference) && all.contains(inReference);
                })
                .toList();
    }

    /** Returns the loads with a constant number of requests in flight. */
    List<Workload> closedLoops() {
        List<Workload> loads = new ArrayList<>();
        for (int inFlight : numbers("inflight")) {
            if (includes("write")) {
                numbers("bytes").forEach(bytes -> loads.add(new Workload("write", inFlight, bytes)));
            }
            if (includes("read")) {
                loads.add(new Workload("read", inFlight, numbers("bytes").getFirst()));
            }
        }
        return loads;
    }

    /** Returns the systems that are started together with this one, in the order of their turns. */
    List<String> startedWith(String system) {
        return number("turns") > 1 ? texts("systems") : List.of(system);
    }

    boolean includes(String test) {
        return texts("tests").contains(test);
    }

    /** Returns the longest time for a warm-up, in seconds. */
    int warmUpSecondsMax(boolean reads) {
        return number(reads && !text("readwarmup").isEmpty() ? "readwarmup" : "warmup");
    }

    String text(String name) {
        String value = options.get(name);
        if (value == null) {
            throw new IllegalArgumentException("no option " + name);
        }
        return value;
    }

    int number(String name) {
        return Integer.parseInt(text(name));
    }

    List<String> texts(String name) {
        return Arrays.stream(text(name).split("[, ]", -1))
                .filter(part -> !part.isEmpty())
                .toList();
    }

    List<Integer> numbers(String name) {
        return texts(name).stream().map(Integer::valueOf).toList();
    }

    /** Returns all options in the form in which the constructor takes them. */
    List<String> arguments() {
        List<String> arguments = new ArrayList<>();
        options.forEach((name, value) -> arguments.add(name + "=" + value));
        return arguments;
    }

    @Override
    public String toString() {
        return String.join(" ", arguments());
    }
}
