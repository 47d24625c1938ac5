// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.examples.LocalCluster;
import io.consenso.examples.LocalProcess;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.StatusRequest;
import io.grpc.ManagedChannel;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

@Tag("process")
class TlsTest {
    /** As cfssl writes it. */
    private static final String SEC_1 = "ecparam -genkey -name prime256v1 -noout -out %s";

    /** As kubeadm writes it. */
    private static final String PKCS_1 = "genrsa -traditional -out %s 2048";

    private static final String PKCS_8 = "genpkey -algorithm RSA -out %s";

    /** With a block of parameters in front of the key. */
    private static final String OPENSSL_EC = "ecparam -genkey -name prime256v1 -out %s";

    /** Exists only in the network namespace of a test. */
    private static final String ADDRESS = "10.77.0.1";

    private final List<Integer> ports = LocalCluster.freePorts(8);

    @TempDir
    Path directory;

    private Programs programs;

    @BeforeEach
    void createAuthority() throws Exception {
        programs = new Programs(directory);
        Programs.requireInstalled("etcdctl");
        run("openssl " + SEC_1.formatted("DIR/ca.key"));
        run("openssl req -x509 -key DIR/ca.key -out DIR/ca.crt -subj /CN=authority");
    }

    @AfterEach
    void stop() {
        programs.close();
    }

    @Test
    @Tag("long")
    void admitsOnlyClientsWithACertificate() throws Exception {
        issue("m0", PKCS_1, true);
        issue("client", SEC_1, false);
        LocalProcess member = programs.start(member(0, "--client-cert-auth=true --trusted-ca-file=DIR/ca.crt"));
        Programs.awaitOutput(member, "m0: serves");

        assertThat(run(etcdctl(0) + " --command-timeout=60s --cert=DIR/client.crt --key=DIR/client.key put k v"))
                .isEqualTo("OK\n");
        ManagedChannel anonymous = NettyChannelBuilder.forAddress("127.0.0.1", ports.getFirst())
                .proxyDetector(_ -> null)
                .sslContext(GrpcSslContexts.forClient()
                        .trustManager(directory.resolve("ca.crt").toFile())
                        .build())
                .build();
        try {
            assertThatThrownBy(
                            () -> MaintenanceGrpc.newBlockingStub(anonymous).status(StatusRequest.getDefaultInstance()))
                    .hasMessageStartingWith("UNAVAILABLE");
        } finally {
            anonymous.shutdownNow();
        }
    }

    @Test
    @Tag("long")
    void beyondLoopbackNoStrangerGetsIn() throws Exception {
        issue("m0", SEC_1, false);
        issue("client", SEC_1, false);
        run("openssl req -x509 -newkey rsa:2048 -noenc -keyout DIR/own.key -out DIR/own.crt -subj /CN=client");
        run("consenso secret create DIR/secret");
        programs.isolate(ADDRESS);
        String node = "etcd --name=m0 --data-dir=DIR/m0 --listen-peer-urls=http://" + ADDRESS + ":2380";
        String plain = "http://" + ADDRESS + ":2379";
        String secure = "https://" + ADDRESS + ":2379";
        String withSecret = node + " --secret-file=DIR/secret --listen-client-urls=";
        String withTls = withSecret + secure + " --cert-file=DIR/m0.crt --key-file=DIR/m0.key";

        assertThat(programs.fail(resolve(node))).contains("consenso secret create");
        assertThat(programs.fail(resolve(withSecret + plain))).contains("clients need certificates");
        assertThat(programs.fail(resolve(withTls))).contains("clients need certificates");

        Programs.awaitOutput(programs.start(resolve(withTls + " --trusted-ca-file=DIR/ca.crt")), "m0: serves");
        String trusting = "etcdctl --cacert=DIR/ca.crt --endpoints=" + secure;
        String owner = trusting + " --command-timeout=60s --cert=DIR/client.crt --key=DIR/client.key";
        run(owner + " put card 4111111111111111");
        for (String stranger :
                List.of("etcdctl --endpoints=" + plain, trusting, trusting + " --cert=DIR/own.crt --key=DIR/own.key")) {
            assertThat(programs.fail(resolve(stranger + " --command-timeout=3s del card")))
                    .contains("deadline exceeded");
        }
        assertThat(run(owner + " get card")).contains("4111111111111111");
    }

    @Test
    @Tag("long")
    void peersAndServersReadEachFormOfKey() throws Exception {
        List<String> forms = List.of(SEC_1, PKCS_1, PKCS_8, OPENSSL_EC);
        StringBuilder cluster = new StringBuilder("--initial-cluster=");
        for (int i = 0; i < forms.size(); i++) {
            issue("m" + i, forms.get(i), true);
            cluster.append("m%d=https://127.0.0.1:%d,".formatted(i, ports.get(2 * i + 1)));
        }
        LocalProcess[] members = new LocalProcess[forms.size()];
        for (int i = 0; i < members.length; i++) {
            members[i] = programs.start(member(i, cluster.toString()));
        }

        for (int i = 0; i < members.length; i++) {
            Programs.awaitOutput(members[i], ": serves");
            assertThat(run(etcdctl(i) + " --command-timeout=60s put k v")).isEqualTo("OK\n");
        }
    }

    @Test
    @Tag("long")
    void refusesAPeerWithoutItsUriAndAMissingKey() throws Exception {
        issue("m0", SEC_1, false);
        assertThat(programs.fail(member(0, ""))).contains("consenso:member:m0");

        issue("m0", SEC_1, true);
        assertThat(programs.fail(member(0, "").replaceFirst("m0\\.key", "missing.key")))
                .contains("missing.key");
        assertThat(directory.resolve("m0")).doesNotExist();
    }

    @Test
    void refusesTheKeyOfAnotherCertificate() throws Exception {
        issue("m0", SEC_1, true);
        String line = "node --listen-client-urls=https://127.0.0.1:1 --cert-file=DIR/m0.crt --key-file=DIR/other.key";
        CommandLine command = EtcdCommand.commandLine(Map.of());
        NodeCommand node = command.parseArgs(resolve(line).split(" "))
                .subcommand()
                .commandSpec()
                .commandLine()
                .getCommand();
        for (String form : List.of(SEC_1, PKCS_1)) {
            run("openssl " + form.formatted("DIR/other.key"));

            assertThatThrownBy(node.flags::clientTls).hasMessageStartingWith("--key-file does not belong");
        }
    }

    private void issue(String name, String keyForm, boolean isMember) throws Exception {
        String file = "DIR/" + name;
        Files.writeString(
                directory.resolve("names"),
                "subjectAltName=IP:127.0.0.1,IP:" + ADDRESS + (isMember ? ",URI:consenso:member:" + name : ""));
        run("openssl " + keyForm.formatted(file + ".key"));
        run("openssl req -new -key " + file + ".key -out DIR/request -subj /CN=" + name);
        run(
                "openssl x509 -req -in DIR/request -CA DIR/ca.crt -CAkey DIR/ca.key -CAcreateserial -extfile DIR/names -out "
                        + file + ".crt");
    }

    private String member(int number, String flags) {
        return resolve(("etcd --name=m%1$d --data-dir=DIR/m%1$d --listen-client-urls=https://127.0.0.1:%2$d"
                        + " --cert-file=DIR/m%1$d.crt --key-file=DIR/m%1$d.key --listen-peer-urls=https://127.0.0.1:%3$d"
                        + " --peer-cert-file=DIR/m%1$d.crt --peer-key-file=DIR/m%1$d.key"
                        + " --peer-trusted-ca-file=DIR/ca.crt --peer-client-cert-auth %4$s")
                .formatted(number, ports.get(2 * number), ports.get(2 * number + 1), flags));
    }

    private String etcdctl(int number) {
        return "etcdctl --cacert=DIR/ca.crt --endpoints=https://127.0.0.1:" + ports.get(2 * number);
    }

    private String run(String line) throws Exception {
        return programs.run(resolve(line));
    }

    private String resolve(String line) {
        return line.replace("DIR", directory.toString());
    }
}
