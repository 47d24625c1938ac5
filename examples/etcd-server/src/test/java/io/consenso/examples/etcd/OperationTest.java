// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.examples.LocalCluster;
import io.consenso.examples.LocalProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What an operator does over the life of a group. The members are named by letters, so "ab" means two. */
@Tag("process")
@Tag("long")
class OperationTest {
    private final List<Integer> ports = LocalCluster.freePorts(8);
    private final Map<Character, LocalProcess> members = new HashMap<>();

    @TempDir
    Path directory;

    private Programs programs;

    @BeforeEach
    void prepare() {
        programs = new Programs(directory);
        Programs.requireInstalled("etcdctl");
    }

    @AfterEach
    void killAll() {
        programs.close();
    }

    @Test
    void membersChangeOnlyOnPurpose() throws Exception {
        start("abc", cluster("abc"));
        etcdctl('a', "put k v");

        stop("abc");
        start("ab", cluster("ab"));
        Programs.awaitOutput(member('a'), "--initial-cluster lacks [c]");
        start("c", "");
        Programs.awaitOutput(member('c'), "--initial-cluster lacks [a, b]");
        assertThat(voters()).isEqualTo("abc");

        stop("abc");
        Files.move(directory.resolve("b"), directory.resolve("lost"));
        start("abcd", cluster("abcd") + " --remove-members=c --initial-cluster-state=existing");
        Programs.await("d in place of c", () -> voters().equals("abd"));
        assertThat(etcdctl('b', "get k")).isEqualTo(etcdctl('d', "get k")).isEqualTo("k\nv\n");
    }

    @Test
    void aBackupIsRestoredWithARevisionThatNoClientKnows() throws Exception {
        start("a", "");
        etcdctl('a', "put k saved");
        String group = " --cluster etcd-cluster --group etcd --at 127.0.0.1:" + port('a', 1);
        assertThat(programs.run("consenso status" + group)).contains("leader");
        programs.run("consenso backup " + directory.resolve("backup") + group);
        etcdctl('a', "put k lost");
        stop("a");

        Files.move(directory.resolve("a"), directory.resolve("lost"));
        programs.run("consenso restore " + directory.resolve("backup") + " --cluster etcd-cluster --id b --data "
                + directory.resolve("b"));
        start("bc", cluster("bc"));

        assertThat(etcdctl('c', "get k")).isEqualTo("k\nsaved\n");
        assertThat(programs.fail("etcdctl --endpoints=127.0.0.1:" + port('c', 0) + " watch k --rev=4"))
                .contains("compacted");
    }

    @Test
    void aSignalBeforeTheFoundingIsNoFailure() throws Exception {
        LocalProcess alone = launch('a', cluster("ab"));
        Programs.awaitOutput(alone, "waits for an answer from [b]");

        assertThat(alone.stop()).isTrue();
        assertThat(Programs.output(alone)).doesNotContain("halted", "ERROR", "\tat ");
    }

    @Test
    void aMemberWithoutAMajorityPassesOnlyTheSerializableProbe() throws Exception {
        int metrics = port('d', 0);
        LocalProcess alone = launch('a', cluster("ab") + " --listen-metrics-urls http://127.0.0.1:" + metrics);
        Programs.awaitOutput(alone, "waits for an answer from [b]");

        assertThat(Programs.get(metrics, "/health")).startsWith("HTTP/1.1 503").endsWith("\n{\"health\":\"false\"}");
        assertThat(Programs.get(metrics, "/health?serializable=false")).startsWith("HTTP/1.1 503");
        assertThat(Programs.get(metrics, "/health?exclude=NOSPACE&serializable=true"))
                .startsWith("HTTP/1.1 200");
    }

    @Test
    void theRecipesOfEtcdctlWork() throws Exception {
        start("ab", "");
        String a = "etcdctl --endpoints=127.0.0.1:" + port('a', 0) + " ";
        for (String recipe : List.of("lock mutex", "elect office proposal")) {
            String key = recipe.substring(recipe.indexOf(' ') + 1).replaceFirst(" .*", "") + "/";
            LocalProcess holder = programs.start(a + recipe);
            Programs.awaitOutput(holder, key);
            LocalProcess waiter = programs.start(a + recipe);
            Programs.await(
                    "two keys",
                    () -> etcdctl('a', "get -w fields --prefix " + key).contains("\"Count\" : 2"));
            assertThat(Programs.output(waiter)).isEmpty();
            holder.stop();
            Programs.awaitOutput(waiter, key);
        }

        assertThat(programs.run(a + "txn", "version(\"k\") = \"0\"\n\nput k first\n\nget k\n\n"))
                .startsWith("SUCCESS");
        LocalProcess watch = programs.start(a + "watch k --rev=1 --prev-kv");
        programs.start(a + "make-mirror --prefix=k 127.0.0.1:" + port('b', 0));
        Programs.await("the copy", () -> etcdctl('b', "get k").contains("first"));
        etcdctl('a', "put k second");
        Programs.awaitOutput(watch, "PUT\nk\nfirst\nk\nsecond\n");
        Programs.await("the copy of a change", () -> etcdctl('b', "get k").contains("second"));

        String lease = etcdctl('a', "lease grant 600").replaceFirst("(?s)lease (\\w+) .*", "$1");
        assertThat(etcdctl('a', "lease keep-alive --once " + lease)).contains("TTL(600)");
        assertThat(etcdctl('a', "lease list")).contains(lease);
        for (String missing : List.of("user list", "defrag", "member remove 1", "endpoint hashkv")) {
            assertThat(programs.fail(a + missing)).contains("Unimplemented");
        }
    }

    private LocalProcess launch(char name, String flags) throws Exception {
        members.put(
                name,
                programs.start("etcd --name %s --data-dir %s --listen-client-urls %s --listen-peer-urls %s %s"
                        .formatted(name, directory.resolve(String.valueOf(name)), url(name, 0), url(name, 1), flags)));
        return member(name);
    }

    private LocalProcess member(char name) {
        return Objects.requireNonNull(members.get(name));
    }

    private void start(String names, String flags) throws Exception {
        for (int i = 0; i < names.length(); i++) {
            char name = names.charAt(i);
            launch(name, flags);
        }
        for (int i = 0; i < names.length(); i++) {
            char name = names.charAt(i);
            if (!flags.contains("--remove-members=" + name)) {
                Programs.awaitOutput(member(name), ": serves");
            }
        }
    }

    private void stop(String names) throws InterruptedException {
        assertThat(new LocalCluster<>(names.chars()
                                .mapToObj(name -> member((char) name))
                                .toList())
                        .stop())
                .isTrue();
    }

    private String cluster(String names) {
        return "--initial-cluster "
                + names.chars()
                        .mapToObj(name -> (char) name + "=" + url((char) name, 1))
                        .collect(joining(","));
    }

    private String voters() throws Exception {
        return etcdctl('a', "member list")
                .lines()
                .filter(line -> line.endsWith("false"))
                .map(line -> line.split(", ", -1)[2])
                .sorted()
                .collect(joining());
    }

    private String etcdctl(char name, String words) throws Exception {
        return programs.run("etcdctl --command-timeout=60s --endpoints=" + url(name, 0) + " " + words);
    }

    private String url(char name, int offset) {
        return "http://127.0.0.1:" + port(name, offset);
    }

    private int port(char name, int offset) {
        return ports.get(2 * (name - 'a') + offset);
    }
}
