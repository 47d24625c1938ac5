// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package guides;

import io.consenso.*;
import io.consenso.micrometer.*;
import io.consenso.partitions.*;
import io.consenso.raft.Raft;
import io.consenso.runtime.*;
import io.micrometer.observation.*;
import java.io.*;
import java.time.Duration;

/** Prints the observations of calls to a replica and to partitions. */
public class Traces extends Local {
    static class Echo implements StateMachine {
        @Override
        public Bytes apply(Command command) {
            return command.payload();
        }

        @Override
        public Bytes query(Bytes query) {
            return query;
        }

        @Override
        public Snapshot snapshot() {
            return out -> {};
        }

        @Override
        public void restore(InputStream in) {}
    }

    static class Printer implements ObservationHandler<Observation.Context> {
        @Override
        public boolean supportsContext(Observation.Context context) {
            return true;
        }

        @Override
        public void onStart(Observation.Context context) {
            System.out.println(context.getName() + ": " + context.getContextualName());
        }
    }

    public static void main(String[] args) throws Exception {
        ObservationRegistry registry = ObservationRegistry.create();
        registry.observationConfig().observationHandler(new Printer());
        ReplicaOptions patient =
                ReplicaOptions.builder().requestTimeout(Duration.ofMinutes(2)).build();
        try (Node node = node("traces");
                Replica replica = node.replica("echo")
                        .engine(Raft.engine())
                        .options(patient)
                        .stateMachine(new Echo())
                        .start();
                Partitions orders = Partitions.builder("orders")
                        .partitions(2)
                        .copies(1)
                        .engine(Raft.engine())
                        .options(patient)
                        .stateMachine(partition -> new Echo())
                        .start(node, members)) {
            // block monitoring-1
            replica.propose(Bytes.ofLong(1)).get();
            replica.query(Bytes.EMPTY).get();
            orders.of("ann").propose(Bytes.ofLong(2)).get();
        }
    }
}
