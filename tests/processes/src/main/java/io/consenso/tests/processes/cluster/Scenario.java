// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.cluster;

import io.consenso.examples.Protocol;
import java.nio.file.Path;

/** A test with real nodes. It throws if it fails. */
public interface Scenario {
    String name();

    /**
     * Runs the scenario.
     *
     * @param launcher the script that starts a node
     * @param protocol the engine of the nodes
     * @param data the directory for the nodes' data and logs
     */
    void run(Path launcher, Protocol protocol, Path data) throws Exception;

    /** A scenario lacks something that it needs. That is no failure. */
    final class NotRun extends Exception {
        private static final long serialVersionUID = 1L;

        public NotRun(String reason) {
            super(reason);
        }
    }
}
