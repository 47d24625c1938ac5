// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.PeerId;
import io.consenso.examples.LocalCluster;
import io.consenso.transport.netty.NettyOptions;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** No node starts here. One that does by mistake has its own ports and directory, and ends at the timeout. */
@Timeout(60)
class NodeFlagsTest {
    private static final PeerId A = PeerId.of("a");
    private static final PeerId B = PeerId.of("b");
    private static final PeerId C = PeerId.of("c");

    private final List<Integer> ports = LocalCluster.freePorts(2);

    @TempDir
    Path directory;

    @Test
    void readsFlagsAsPeopleTypeThem() throws IOException {
        NodeFlags flags = flags(
                "-name",
                "a",
                "--listen-client-urls=HTTP://0.0.0.0:1/, http://[::]:2,",
                "--advertise-client-urls",
                "http://etcd_1:1",
                "--initial-advertise-peer-urls=http://[::1]:3/",
                "--initial-cluster=a=http://[::1]:3, b = http://etcd_2.example:4,",
                "--initial-cluster-state=Existing",
                "--client-cert-auth=false");

        assertThat(flags.clientUrls()).map(Url::toString).containsExactly("http://0.0.0.0:1", "http://[::]:2");
        assertThat(flags.member().getClientURLsList()).containsExactly("http://etcd_1:1");
        assertThat(flags.member().getPeerURLsList()).containsExactly("http://[::1]:3");
        assertThat(flags.wanted(Set.of())).isEqualTo(Map.of(A, "[::1]:3", B, "etcd_2.example:4"));
        assertThat(flags.autopilot().mayFound()).isFalse();
        assertThat(flags.data()).isEqualTo(Path.of("a.etcd"));
    }

    @Test
    void theStorageAndTheTransportHaveTheSameCluster() {
        NodeFlags flags = flags("--initial-cluster-token=t");

        assertThat(flags.storage().cluster())
                .isEqualTo(flags.network().cluster())
                .isEqualTo("t");
    }

    @Test
    void variablesStandForFlagsThatAreNotGiven() {
        Map<String, String> environment = Map.of(
                "ETCD_NAME", "a",
                "ETCD_DATA_DIR", "overridden",
                "ETCD_INITIAL_CLUSTER_STATE", "existing",
                "ETCD_CERT_FILE", "",
                "ETCD_SNAPSHOT_COUNT", "1",
                "ETCD_VERSION", "v3",
                "ETCDCTL_API", "3");
        CommandLine node = node(environment, "--data-dir=given");
        NodeFlags flags = node.<NodeCommand>getCommand().flags;

        assertThat(flags.name).isEqualTo(A);
        assertThat(flags.data()).isEqualTo(Path.of("given"));
        assertThat(flags.autopilot().mayFound()).isFalse();
        assertThat(new Variables(environment).ignoredBy(node.getCommandSpec()))
                .containsExactly("ETCD_DATA_DIR", "ETCD_SNAPSHOT_COUNT");
        assertThat(EtcdCommand.words(environment)).containsExactly("node");
        assertThat(EtcdCommand.words(Map.of("ETCD_VER", "v3"))).containsExactly("help");
    }

    @Test
    void aMemberLeavesOnlyIfAFlagNamesIt() throws IOException {
        String two = "--initial-cluster=a=http://a:1,b=http://b:1";

        assertThat(flags("--name=a").wanted(Set.of(A))).containsOnlyKeys(A);
        assertThat(flags("--name=a", two).wanted(Set.of(A))).containsOnlyKeys(A, B);
        assertThat(flags("--name=a", two, "--remove-members=b,c").wanted(Set.of(A, B, C)))
                .containsOnlyKeys(A);
        assertThatThrownBy(() -> flags("--name=a").wanted(Set.of(A, B, C))).hasMessageContaining("lacks [b, c]");
        assertThatThrownBy(() -> flags("--name=a", two).wanted(Set.of(A, B, C))).hasMessageContaining("lacks [c]");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --snapshot-count 5                             | this server lacks [--snapshot-count, 5]
            --listen-client-urls=127.0.0.1:1               | --listen-client-urls: expected one URL such as
            --advertise-client-urls=http://a               | --advertise-client-urls: the port is missing
            --listen-peer-urls=http://a:1,http://b:1       | --listen-peer-urls: expected one URL
            --initial-cluster=b=http://b:1                 | --initial-cluster lacks the --name a
            --initial-cluster=a=http://a:1,a=http://b:1    | --initial-cluster has two URLs for a
            --initial-cluster=a=http://a:1,b=http://a:1    | --initial-cluster has http://a:1 twice
            --initial-cluster=a=http://a:1,b=https://b:1   | either all URLs of peers have https, or none
            --initial-cluster-state=old                    | must be new or existing
            --remove-members=a                             | leaves no member
            --client-cert-auth                             | need https in --listen-client-urls
            --peer-client-cert-auth=true                   | TLS for peers needs https
            --secret-file=s --peer-key-file=k              | --secret-file contradicts
            --listen-client-urls=http://0.0.0.0:1          | pass --insecure-clients
            --listen-client-urls=http://[::]:1 --insecure  | pass --insecure-clients
            """)
    void refusesFlags(String flags, String message) {
        assertThat(refusal(Map.of(), flags.split(" "))).contains(message).hasLineCount(1);
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void refusesVariablesThatMustNotBeIgnored() {
        for (String name : List.of(
                "ETCD_CONFIG_FILE",
                "ETCD_DISCOVERY_SRV",
                "ETCD_CLIENT_CRL_FILE",
                "ETCD_SECRET",
                "ETCD_ROOT_PASSWORD")) {
            assertThat(refusal(Map.of(name, "x"), "node")).contains("this server lacks " + name);
        }
    }

    @Test
    void aSwitchThatIsSetByItsFlagAndByItsVariableIsOn() {
        Map<String, String> environment = Map.of("ETCD_CLIENT_CERT_AUTH", "true", "ETCD_PEER_CLIENT_CERT_AUTH", "true");
        NodeFlags flags = node(environment, "--client-cert-auth", "--peer-client-cert-auth")
                .<NodeCommand>getCommand()
                .flags;

        assertThatThrownBy(flags::clientTls).hasMessageContaining("need https");
        assertThatThrownBy(flags::network).hasMessageContaining("TLS for peers needs https");
    }

    @Test
    void beyondLoopbackClientsNeedCertificatesOrAFlag() {
        String https = "--listen-client-urls=https://0.0.0.0:1";
        String both = https + ",http://0.0.0.0:2";
        String authorities = "--trusted-ca-file=ca.crt";

        flags(https + ",http://localhost:2", authorities).requireProtectedClientUrls();
        flags(both, authorities, "--insecure-clients").requireProtectedClientUrls();
        assertThatThrownBy(flags(https)::requireProtectedClientUrls).hasMessageStartingWith("https://0.0.0.0:1 is not");
        assertThatThrownBy(flags(both, authorities)::requireProtectedClientUrls)
                .hasMessageStartingWith("http://0.0.0.0:2 is not");
        assertThatThrownBy(flags(https, authorities, "--insecure-clients")::requireProtectedClientUrls)
                .hasMessageContaining("contradicts");
    }

    @Test
    void theSecretProtectsPeersWithEitherScheme() {
        for (String scheme : List.of("http", "https")) {
            NettyOptions network = node(
                            Map.of("ETCD_SECRET_FILE", "secret"), "--listen-peer-urls=" + scheme + "://0.0.0.0:1")
                    .<NodeCommand>getCommand()
                    .flags
                    .network();

            assertThat(network.usesTls()).isTrue();
            assertThat(network.insecure()).isFalse();
        }
        assertThat(flags("--insecure").network().insecure()).isTrue();
    }

    @Test
    void leavesTheDirectoryOfEtcdUntouched() throws IOException {
        Files.createDirectories(directory.resolve("a/member/wal"));

        assertThat(refusal(Map.of(), "node")).contains("has the data of etcd");
        assertThat(directory.resolve("a").toFile().list()).containsExactly("member");
    }

    @Test
    void aBusyPortFailsBeforeAnythingIsStored() throws IOException {
        try (ServerSocket busy = new ServerSocket(ports.get(0), 1, InetAddress.getLoopbackAddress())) {
            assertThat(refusal(Map.of(), "node")).contains("cannot listen on http://127.0.0.1:" + busy.getLocalPort());
        }
        assertThat(refusal(Map.of(), "--listen-client-urls=http://127.0.0.1:" + ports.get(1)))
                .contains("cannot listen on http://127.0.0.1:" + ports.get(1));
        assertThat(directory).isEmptyDirectory();
    }

    private String refusal(Map<String, String> variables, String... args) {
        Map<String, String> environment = new HashMap<>(variables);
        environment.put("ETCD_NAME", "a");
        environment.put("ETCD_DATA_DIR", directory.resolve("a").toString());
        environment.put("ETCD_LISTEN_CLIENT_URLS", "http://127.0.0.1:" + ports.get(0));
        environment.put("ETCD_LISTEN_PEER_URLS", "http://127.0.0.1:" + ports.get(1));
        StringWriter errors = new StringWriter();
        CommandLine line = EtcdCommand.commandLine(environment).setErr(new PrintWriter(errors, true));
        assertThat(line.execute(EtcdCommand.words(environment, args))).isNotZero();
        return errors.toString();
    }

    private static NodeFlags flags(String... args) {
        return node(Map.of(), args).<NodeCommand>getCommand().flags;
    }

    private static CommandLine node(Map<String, String> environment, String... args) {
        CommandLine line = EtcdCommand.commandLine(environment);
        line.parseArgs(EtcdCommand.words(environment, args));
        return Objects.requireNonNull(line.getSubcommands().get("node"));
    }
}
