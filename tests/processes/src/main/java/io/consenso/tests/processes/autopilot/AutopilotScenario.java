// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.autopilot;

import static io.consenso.tests.processes.cluster.Checks.print;

import io.consenso.examples.Protocol;
import io.consenso.tests.processes.cluster.ProcessCluster;
import io.consenso.tests.processes.cluster.Scenario;
import io.consenso.tests.processes.cluster.Scripts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Takes a group with the autopilot and TLS through what happens to a StatefulSet, under load. The only command of an
 * operator is {@code consenso recover}, after the loss of the majority. Prints the longest time without a write for each
 * event, and fails on it only if the group hangs.
 *
 * @param example {@code kv} or {@code ledger}
 * @param isShort whether all nodes restart at once twice instead of ten times
 */
public record AutopilotScenario(String example, boolean isShort) implements Scenario {
    private static final int[] THREE = {0, 1, 2};
    private static final String RELOADED = "use the changed TLS files";

    @Override
    public String name() {
        return "autopilot of " + example + " through the events of a StatefulSet";
    }

    @Override
    public void run(Path launcher, Protocol protocol, Path data) throws Exception {
        if (!System.getProperty("os.name").equals("Linux")) {
            throw new Scenario.NotRun("only Linux has many loopback addresses");
        }
        try (Pods pods = new Pods(example, protocol, data)) {
            Path first = issue(launcher, data.resolve("first"), pods);
            Path second = issue(launcher, data.resolve("second"), pods);
            updateSecrets(pods, first, List.of(first));
            try (LoadProcess load = pods.load()) {
                Events events = new Events(pods, load);
                events.install(example.equals("kv") ? List.of("--supported-version=1") : List.of());
                events.roll();
                events.scale();
                events.deleteOneVolume();
                events.restartAll(isShort ? 2 : 10);
                events.rotate(first, second);
                events.deleteTwoVolumes();
                print("  %s", load.finish());
            }
        }
    }

    private static List<String> names(Pods pods) {
        return Stream.concat(IntStream.range(0, Pods.COUNT_MAX).mapToObj(pods::id), Stream.of(Pods.CLIENT))
                .toList();
    }

    /** Creates an authority and the certificates of all names in this directory, and returns it. */
    private static Path issue(Path launcher, Path directory, Pods pods) throws IOException, InterruptedException {
        Scripts.run(
                launcher.resolveSibling("certificates"),
                Stream.concat(Stream.of(directory.toString()), names(pods).stream())
                        .toArray(String[]::new));
        return directory;
    }

    private static void updateSecrets(Pods pods, Path issuer, List<Path> trusted) throws IOException {
        for (String name : names(pods)) {
            pods.secret(name).update(issuer.resolve(name), trusted);
        }
    }

    private interface Action {
        void run() throws Exception;
    }

    private record Events(Pods pods, LoadProcess load) {
        /** Runs the action, and waits until this number of members has all writes. */
        private void event(String name, int members, Action action) throws Exception {
            long began = System.nanoTime();
            load.ask("begin " + name);
            action.run();
            load.ask("members " + members);
            print(
                    "  %,6d ms without a write: %s (%.0f s)",
                    load.askNumber("end"), name, (System.nanoTime() - began) / 1e9);
        }

        /** Starts three nodes, and prints how long after they listen a write succeeds. */
        private void startAll(String name) throws Exception {
            pods.start(THREE);
            for (int ordinal : THREE) {
                pods.await(pods.id(ordinal) + " to listen", pods.pod(ordinal)::listens);
            }
            print(
                    "  %,6d ms from listening to a write: %s",
                    load.askNumber("since " + System.currentTimeMillis()), name);
            pods.awaitReady(THREE);
        }

        private void restart(int... ordinals) throws Exception {
            for (int ordinal : ordinals) {
                pods.stop(ordinal);
                pods.start(ordinal);
                pods.awaitReady(ordinal);
            }
        }

        void install(List<String> flags) throws Exception {
            pods.setFlags(flags);
            pods.want(3);
            startAll("install");
            load.ask("members 3");
        }

        /** The upgrade keeps the build, and changes flags. For kv, it raises the version. */
        void roll() throws Exception {
            event("rolling restart", 3, () -> restart(2, 1, 0));
            pods.setFlags(List.of("--no-founding"));
            event("rolling upgrade", 3, () -> restart(2, 1, 0));
        }

        void scale() throws Exception {
            event("3 to 5 members", 5, () -> {
                pods.want(5);
                pods.start(3, 4);
                pods.awaitReady(3, 4);
            });
            event("5 to 3 members", 3, () -> {
                pods.want(3);
                pods.stop(3, 4);
            });
            event("the leader deleted", 3, () -> restart(pods.leader()));
        }

        void deleteOneVolume() throws Exception {
            event("the volume of a follower deleted", 3, () -> {
                int follower = (pods.leader() + 1) % 3;
                pods.stop(follower);
                startEmpty(follower);
                pods.awaitReady(follower);
            });
            event("the volume of the leader deleted", 3, () -> {
                int leader = pods.leader();
                pods.stop(leader);
                startEmpty(leader);
                pods.awaitReady(leader);
            });
        }

        private void startEmpty(int... ordinals) throws IOException {
            for (int ordinal : ordinals) {
                pods.deleteVolume(ordinal);
            }
            pods.start(ordinals);
        }

        void restartAll(int times) throws Exception {
            for (int i = 0; i < times; i++) {
                if (i % 2 == 0) {
                    pods.stop(THREE);
                } else {
                    pods.kill(THREE);
                }
                startAll(i % 2 == 0 ? "all stopped at once" : "all killed at once");
                load.ask("members 3");
            }
        }

        /** Open connections outlast their certificates, so a restart shows that the new ones are in use. */
        void rotate(Path old, Path next) throws Exception {
            event("certificates and their authority rotated", 3, () -> {
                reload(old, List.of(old, next));
                reload(next, List.of(old, next));
                reload(next, List.of(next));
                restart(pods.leader());
            });
        }

        private void reload(Path issuer, List<Path> trusted) throws Exception {
            long[] before = new long[THREE.length];
            for (int ordinal : THREE) {
                before[ordinal] = ProcessCluster.timesLogged(pods.pod(ordinal), RELOADED);
            }
            updateSecrets(pods, issuer, trusted);
            for (int ordinal : THREE) {
                Pod pod = pods.pod(ordinal);
                pods.await(pod.id() + " to reload", () -> ProcessCluster.timesLogged(pod, RELOADED) > before[ordinal]);
            }
        }

        /** The two may found a group, so that nothing but the survivor keeps them from it. */
        void deleteTwoVolumes() throws Exception {
            int survivor = (pods.leader() + 1) % 3;
            int[] lost = IntStream.of(THREE).filter(each -> each != survivor).toArray();
            pods.kill(lost);
            load.ask("lost 0");
            pods.setFlags(List.of());
            startEmpty(lost);
            for (int ordinal : THREE) {
                Pod pod = pods.pod(ordinal);
                pods.await(pod.id() + " to say why", () -> pod.readiness().contains("the majority is lost"));
            }
            load.ask("lost 4");
            pods.stop(THREE);
            pods.recover(survivor);
            pods.start(THREE);
            String writes = load.ask("recovered");
            pods.awaitReady(THREE);
            load.ask("members 3");
            print("  two volumes deleted: no answer, and all say why; writes after recover: %s", writes);
        }
    }
}
