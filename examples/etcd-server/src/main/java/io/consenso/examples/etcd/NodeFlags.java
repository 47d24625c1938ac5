// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd;

import io.consenso.Addresses;
import io.consenso.PeerId;
import io.consenso.autopilot.AutopilotOptions;
import io.consenso.examples.HostPort;
import io.consenso.storage.rocksdb.RocksOptions;
import io.consenso.transport.netty.NettyOptions;
import io.consenso.transport.netty.TlsOptions;
import io.etcd.jetcd.api.Member;
import io.grpc.netty.GrpcSslContexts;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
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

    @Option(names = "--listen-client-urls", description = "Where to serve clients; http://localhost:2379 by default.")
    private String clientUrls = "http://localhost:2379";

    @Option(names = "--advertise-client-urls", description = "What the list of members tells clients.")
    private String advertisedClientUrls;

    @Option(names = "--listen-peer-urls", description = "Where to listen for the other members; one URL.")
    private String peerUrl;

    @Option(names = "--initial-advertise-peer-urls", description = "Where the other members reach this one; one URL.")
    private String advertisedPeerUrl;

    @Option(
            names = "--initial-cluster",
            description = "The members, as a=http://host:2380,b=... Unlike in etcd, it counts at every start: the group"
                    + " adds those that all members list.")
    private String cluster;

    @Option(names = "--remove-members", description = "The names of members that must leave. etcd lacks this flag.")
    private String removed = "";

    @Option(names = "--initial-cluster-state", description = "new (default), or existing: never found a group.")
    private String state = "new";

    @Option(names = "--initial-cluster-token", description = "The name of the cluster; etcd-cluster by default.")
    private String token = "etcd-cluster";

    @Option(names = "--listen-metrics-urls", description = "Where to serve /metrics, /health, /livez and /readyz.")
    private String metricsUrls = "";

    @Option(names = "--cert-file", description = "The certificate for client URLs with https.")
    private Path certificate;

    @Option(names = "--key-file", description = "Its key.")
    private Path key;

    @Option(names = "--trusted-ca-file", description = "Admit only clients with a certificate of these authorities.")
    private Path authorities;

    // Without a fallback value, picocli lets the flag of a switch invert its variable.
    @Option(
            names = "--client-cert-auth",
            arity = "0..1",
            fallbackValue = "true",
            description = "Refuse to start without --trusted-ca-file.")
    private boolean checksClients;

    @Option(
            names = "--insecure-clients",
            arity = "0..1",
            fallbackValue = "true",
            description = "Serve clients without a certificate on any address. etcd lacks this flag.")
    private boolean admitsAnyClient;

    @Option(
            names = "--secret-file",
            description = "The secret of the cluster, in place of the certificates for peers. etcd lacks this flag.")
    private Path secretFile;

    @Option(
            names = "--insecure",
            arity = "0..1",
            fallbackValue = "true",
            description = "Allow peers without TLS on any address. etcd lacks this flag.")
    private boolean admitsAnyPeer;

    @Option(names = "--peer-cert-file", description = "The certificate for peers, with the URI consenso:member:NAME.")
    private Path peerCertificate;

    @Option(names = "--peer-key-file", description = "Its key.")
    private Path peerKey;

    @Option(names = "--peer-trusted-ca-file", description = "The authorities of the peers.")
    private Path peerAuthorities;

    @Option(
            names = "--peer-client-cert-auth",
            arity = "0..1",
            fallbackValue = "true",
            description = "With https, peers are always checked.")
    private boolean checksPeers;

    Path data() {
        Path directory = data == null ? Path.of(name + ".etcd") : data;
        require(
                !Files.exists(directory.resolve("member")),
                directory + " has the data of etcd, which this server cannot read; copy keys with etcdctl make-mirror");
        return directory;
    }

    RocksOptions storage() {
        return RocksOptions.builder().cluster(token).build();
    }

    List<Url> clientUrls() {
        return Url.parseList("--listen-client-urls", clientUrls);
    }

    List<Url> metricsUrls() {
        List<Url> urls = metricsUrls.isEmpty() ? List.of() : Url.parseList("--listen-metrics-urls", metricsUrls);
        require(urls.stream().noneMatch(Url::isSecure), "--listen-metrics-urls needs http");
        return urls;
    }

    Url peerUrl() {
        return peerUrl == null ? peers().get(name) : Url.parse("--listen-peer-urls", peerUrl);
    }

    private Map<PeerId, Url> peers() {
        Url own = advertisedPeerUrl == null ? null : Url.parse("--initial-advertise-peer-urls", advertisedPeerUrl);
        if (cluster == null) {
            String listened = Objects.requireNonNullElse(peerUrl, "http://localhost:2380");
            return Map.of(name, own == null ? Url.parse("--listen-peer-urls", listened) : own);
        }
        Map<PeerId, Url> peers = new TreeMap<>();
        for (String item : cluster.strip().split(",", 0)) {
            String[] parts = item.split("=", 2);
            require(parts.length == 2, "--initial-cluster: expected NAME=URL, but got '" + item + "'");
            Url url = Url.parse("--initial-cluster", parts[1]);
            require(!peers.containsValue(url), "--initial-cluster has " + url + " twice");
            require(
                    peers.put(PeerId.of(parts[0].strip()), url) == null,
                    "--initial-cluster has two URLs for " + parts[0]);
        }
        require(peers.containsKey(name), "--initial-cluster lacks the --name " + name);
        require(
                own == null || own.equals(peers.get(name)),
                "--initial-advertise-peer-urls differs from the URL of " + name + " in --initial-cluster");
        return Collections.unmodifiableMap(peers);
    }

    Member member() {
        List<Url> advertised = advertisedClientUrls == null
                ? clientUrls()
                : Url.parseList("--advertise-client-urls", advertisedClientUrls);
        return Member.newBuilder()
                .setName(name.value())
                .addPeerURLs(peers().get(name).toString())
                .addAllClientURLs(advertised.stream().map(Url::toString).toList())
                .build();
    }

    /**
     * Returns the wanted members of a group that has these. Users of etcd leave out the list at a restart, or keep an old
     * one. So a member that is only missing from it is not removed: this throws, and the autopilot changes nothing.
     */
    Map<PeerId, String> wanted(Set<PeerId> members) throws IOException {
        Map<PeerId, String> wanted = new TreeMap<>();
        peers().forEach((peer, url) -> wanted.put(peer, Addresses.format(url.address())));
        List<PeerId> leaving = Addresses.parseIds(removed);
        leaving.forEach(wanted::remove);
        require(!wanted.isEmpty(), "--remove-members leaves no member");
        Set<PeerId> missing = new TreeSet<>(members);
        missing.removeIf(peer -> wanted.containsKey(peer) || leaving.contains(peer));
        if (!missing.isEmpty()) {
            throw new IOException("--initial-cluster lacks " + missing + "; list them there or in --remove-members");
        }
        return wanted;
    }

    AutopilotOptions autopilot() {
        require(state.matches("(?i)new|existing"), "--initial-cluster-state must be new or existing");
        return AutopilotOptions.defaults().withMayFound(state.equalsIgnoreCase("new"));
    }

    NettyOptions network() {
        NettyOptions.Builder network = NettyOptions.builder(
                        name, Map.of(name, peers().get(name).address()))
                .listen(peerUrl().address())
                .cluster(token)
                .insecure(admitsAnyPeer);
        boolean isSecure = peerUrl().isSecure();
        require(
                peers().values().stream().allMatch(url -> url.isSecure() == isSecure),
                "either all URLs of peers have https, or none");
        long files = Stream.of(peerCertificate, peerKey, peerAuthorities)
                .filter(Objects::nonNull)
                .count();
        if (secretFile != null) {
            require(
                    files == 0,
                    "--secret-file contradicts --peer-cert-file, --peer-key-file and --peer-trusted-ca-file");
            return network.secretFile(secretFile).build();
        }
        require(
                isSecure ? files == 3 : files == 0 && !checksPeers,
                "TLS for peers needs https, --peer-cert-file, --peer-key-file and --peer-trusted-ca-file together,"
                        + " or else --secret-file");
        return (isSecure ? network.tls(TlsOptions.mutual(peerAuthorities, peerCertificate, peerKey)) : network).build();
    }

    /** Throws if other machines could use the store without a certificate, unless a flag allows that. */
    void requireProtectedClientUrls() {
        List<Url> open = clientUrls().stream()
                .filter(url -> !url.isSecure() || authorities == null)
                .toList();
        if (admitsAnyClient) {
            require(!open.isEmpty(), "--insecure-clients contradicts --trusted-ca-file, unless a client URL has http");
            return;
        }
        for (Url url : open) {
            require(
                    HostPort.isLoopback(url.address()),
                    url + " is not a loopback address, so clients need certificates."
                            + " Use https with --cert-file, --key-file and --trusted-ca-file."
                            + " To serve everyone who reaches the port, pass --insecure-clients");
        }
    }

    /** Returns the context for the client URLs with https, or null if there is none. */
    SslContext clientTls() throws IOException {
        if (clientUrls().stream().noneMatch(Url::isSecure)) {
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
        return requireMatchingKey(tls.build());
    }

    /** Netty accepts any key, and then fails each handshake. So this tries one in memory. */
    private SslContext requireMatchingKey(SslContext tls) throws IOException {
        SslContext trusting = SslContextBuilder.forClient()
                .trustManager(certificate.toFile())
                .endpointIdentificationAlgorithm(null)
                .build();
        EmbeddedChannel client = new EmbeddedChannel(trusting.newHandler(ByteBufAllocator.DEFAULT));
        EmbeddedChannel server = new EmbeddedChannel(tls.newHandler(ByteBufAllocator.DEFAULT));
        try {
            server.writeInbound(client.<Object>readOutbound());
            client.writeInbound(server.outboundMessages().toArray());
        } catch (DecoderException e) {
            throw new IOException("--key-file does not belong to --cert-file: " + e.getMessage(), e);
        }
        client.releaseOutbound();
        return tls;
    }

    static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalArgumentException(otherwise);
        }
    }
}
