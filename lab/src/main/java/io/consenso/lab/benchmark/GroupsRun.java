// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.benchmark;

import io.consenso.examples.LocalProcess;

/**
 * Measures the active groups of one system once, in its own process, and prints a {@link Row} for each figure.
 * Arguments: the round, the system, the groups, the writes in flight, the seconds of the warm-up and of the measurement.
 */
public final class GroupsRun {
    static final String TEST = "groups";

    private GroupsRun() {}

    /** Exits with 1 if the system fails. The caller deletes the temporary directory. */
    public static void main(String[] args) {
        LocalProcess.exitWithParent();
        int status = 0;
        try {
            measure(args);
        } catch (Exception | LinkageError e) {
            System.getLogger(args[1]).log(System.Logger.Level.ERROR, "cannot measure", e);
            status = 1;
        }
        // Closing thousands of replicas would take longer than the measurement.
        Runtime.getRuntime().halt(status);
    }

    private static void measure(String[] args) throws Exception {
        int round = Integer.parseInt(args[0]);
        int inFlight = Integer.parseInt(args[3]);
        GroupsSystem system = Systems.createGroups(args[1]);
        GroupsLoad.Result result = GroupsLoad.run(
                system,
                system.start(Integer.parseInt(args[2])),
                inFlight,
                Integer.parseInt(args[4]),
                Integer.parseInt(args[5]));
        result.figures()
                .forEach((name, value) -> System.out.println(
                        new Row(round, args[1], TEST, inFlight, GroupsLoad.COMMAND_BYTES, name, value)));
        System.out.println(Row.CURVE + result.curve());
    }
}
