// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd;

import io.consenso.Addresses;
import io.consenso.PeerId;
import io.consenso.autopilot.AutopilotOptions;
import io.consenso.autopilot.WantedMembers;
import io.consenso.transport.netty.NettyOptions;
import io.consenso.transport.netty.TlsOptions;
import io.etcd.jetcd.api.Member;
import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.NullUnmarked;
import picocli.CommandLine.Option;

/** The flags of etcd that a node takes. */
@NullUnmarked // picocli fills the fields
final class NodeFlags {
    @Option(names = "--name", description = "The name of this member; default by default.")
    PeerId name = PeerId.of("default");

    @Option(names = "--data-dir", description = "The directory of its data; NAME.etcd by default.")
    private Path data;

    @Option(
            names = "--listen-client-urls",
            split = ",",
            defaultValue = "http://localhost:2379",
            description = "Where to serve clients; ${DEFAULT-VALUE} by default.")
    List<URI> clientUrls;

    @Option(names = "--advertise-client-urls", split = ",", description = "What the list of members tells clients.")
    private List<URI> advertisedClientUrls;

    @Option(names = "--listen-peer-urls", description = "Where to listen for the other members; one URL.")
    private URI peerUrl;

    @Option(names = "--initial-advertise-peer-urls", description = "Where the other members reach this one; one URL.")
    private URI advertisedPeerUrl;

    @Option(
            names = "--initial-cluster",
            split = ",",
            description = "The wanted members, as a=http://host:2380,b=... Unlike in etcd, it counts at every start.")
    private Map<String, URI> cluster;

    @Option(names = "--initial-cluster-state", description = "new (default), or existing: never found a group.")
    private String state = "new";

    @Option(names = "--initial-cluster-token", description = "The name of the cluster; etcd-cluster by default.")
    private String token = "etcd-cluster";

    @Option(names = "--listen-metrics-urls", split = ",", description = "Where to serve /metrics, /live and /ready.")
    List<URI> metricsUrls = List.of();

    @Option(names = "--cert-file", description = "The certificate for client URLs with https.")
    private Path certificate;

    @Option(names = "--key-file", description = "Its key.")
    private Path key;

    @Option(names = "--trusted-ca-file", description = "Admit only clients with a certificate of these authorities.")
    private Path authorities;

    @Option(names = "--client-cert-auth", arity = "0..1", description = "Refuse to start without --trusted-ca-file.")
    private boolean checksClients;

    @Option(names = "--peer-cert-file", description = "The certificate for peers, with the URI consenso:member:NAME.")
    private Path peerCertificate;

    @Option(names = "--peer-key-file", description = "Its key.")
    private Path peerKey;

    @Option(names = "--peer-trusted-ca-file", description = "The authorities of the peers.")
    private Path peerAuthorities;

    @Option(names = "--peer-client-cert-auth", arity = "0..1", description = "With https, peers are always checked.")
    private boolean checksPeers;

    Path data() {
        return data == null ? Path.of(name + ".etcd") : data;
    }

    private URI ownUrl() {
        URI listed = cluster == null ? null : cluster.get(name.value());
        require(cluster == null || listed != null, "--initial-cluster lacks the --name " + name);
        require(
                listed == null || advertisedPeerUrl == null || listed.equals(advertisedPeerUrl),
                "--initial-advertise-peer-urls differs from the URL of " + name + " in --initial-cluster");
        return Stream.of(listed, advertisedPeerUrl, peerUrl)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(URI.create("http://localhost:2380"));
    }

    Member member() {
        List<URI> advertised = advertisedClientUrls == null ? clientUrls : advertisedClientUrls;
        return Member.newBuilder()
                .setName(name.value())
                .addPeerURLs(ownUrl().toString())
                .addAllClientURLs(advertised.stream().map(URI::toString).toList())
                .build();
    }

    WantedMembers wanted() {
        Map<PeerId, InetSocketAddress> members = new TreeMap<>(Map.of(name, address(ownUrl())));
        if (cluster != null) {
            cluster.forEach((member, url) -> members.put(PeerId.of(member), address(url)));
        }
        return WantedMembers.of(Addresses.formatPeers(members));
    }

    AutopilotOptions autopilot() {
        require(state.equals("new") || state.equals("existing"), "--initial-cluster-state must be new or existing");
        return AutopilotOptions.defaults().withMayFound(state.equals("new"));
    }

    NettyOptions network() {
        NettyOptions.Builder network =
                NettyOptions.builder(name, Map.of(name, address(ownUrl()))).cluster(token);
        if (peerUrl != null) {
            network.listen(address(peerUrl));
        }
        boolean isSecure = isSecure(ownUrl()) || (peerUrl != null && isSecure(peerUrl));
        long files = Stream.of(peerCertificate, peerKey, peerAuthorities)
                .filter(Objects::nonNull)
                .count();
        require(
                isSecure ? files == 3 : files == 0 && !checksPeers,
                "TLS for peers needs https, --peer-cert-file, --peer-key-file and --peer-trusted-ca-file together");
        return (isSecure ? network.tls(TlsOptions.mutual(peerAuthorities, peerCertificate, peerKey)) : network).build();
    }

    /** Returns the context for the client URLs with https, or null if there is none. */
    SslContext clientTls() throws IOException {
        if (clientUrls.stream().noneMatch(NodeFlags::isSecure)) {
            require(
                    certificate == null && key == null && authorities == null && !checksClients,
                    "the flags for the certificates of clients need https in --listen-client-urls");
            return null;
        }
        require(certificate != null && key != null, "https in --listen-client-urls needs --cert-file and --key-file");
        require(authorities != null || !checksClients, "--client-cert-auth needs --trusted-ca-file");
        SslContextBuilder tls = GrpcSslContexts.forServer(certificate.toFile(), key.toFile());
        if (authorities != null) {
            tls.trustManager(authorities.toFile()).clientAuth(ClientAuth.REQUIRE);
        }
        return tls.build();
    }

    static boolean isSecure(URI url) {
        return "https".equals(url.getScheme());
    }

    static InetSocketAddress address(URI url) {
        require(
                (isSecure(url) || "http".equals(url.getScheme()))
                        && url.getPort() > 0
                        && url.getPath().matches("/?"),
                "a URL must be like http://host:2379 or https://host:2379, but is " + url);
        return Addresses.parse(url.getAuthority());
    }

    static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalArgumentException(otherwise);
        }
    }
}
