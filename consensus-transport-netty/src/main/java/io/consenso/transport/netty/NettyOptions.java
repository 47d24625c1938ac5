// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty;

import io.consenso.Addresses;
import io.consenso.ForeignText;
import io.consenso.PeerId;
import io.consenso.transport.netty.internal.flow.FrameBuffers;
import io.consenso.transport.netty.internal.thread.CpuQuota;
import io.consenso.transport.netty.internal.wire.WireFormat;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Addresses, timeouts and limits of a {@link NettyTransport}. */
public final class NettyOptions {
    private static final int MIB = 1 << 20;

    private static final String SECRET_VARIABLE = "CONSENSO_SECRET_FILE";
    private static final String INSECURE_VARIABLE = "CONSENSO_INSECURE";

    private final Builder set;

    private NettyOptions(Builder set) {
        this.set = set;
    }

    /**
     * Returns a builder with the defaults.
     *
     * @param self the id of this process
     * @param peers the addresses of this process and of all others that are known. {@link NettyTransport#connect} adds
     *     more. Host names are resolved again each time a connection is lost. The other processes must be able to reach
     *     this one at its own address here, so it cannot be a wildcard such as 0.0.0.0: set that with {@link
     *     Builder#listen}
     * @throws IllegalArgumentException if there is no address for {@code self}
     */
    public static Builder builder(PeerId self, Map<PeerId, InetSocketAddress> peers) {
        return new Builder(self, Map.copyOf(peers));
    }

    /**
     * Returns a builder as {@link #builder(PeerId, Map)} does.
     *
     * @param peers a list such as {@code a=one:7000, b=two:7000}; see {@link Addresses}
     * @throws IllegalArgumentException if the list is invalid, or if it has no address for {@code self}
     */
    public static Builder builder(PeerId self, String peers) {
        return builder(self, Addresses.parsePeers(peers, self));
    }

    /**
     * Returns a builder for the transport of a remote client, which does not listen.
     *
     * @param addresses a list such as {@code one:7000, two:7000}; see {@link Addresses}
     * @throws IllegalArgumentException if the list is empty or invalid
     */
    public static Builder client(String addresses) {
        return client(List.of(addresses));
    }

    /**
     * Returns a builder for the transport of a remote client, which does not listen.
     *
     * @param addresses at least one member, as {@code host:port}. An element may also be a list of them
     * @throws IllegalArgumentException if there is no address, or if one is invalid
     */
    public static Builder client(List<String> addresses) {
        Builder.require(!addresses.isEmpty(), "a client needs the address of at least one member");
        PeerId self = PeerId.of("client");
        Map<PeerId, InetSocketAddress> peers = new HashMap<>(Map.of(self, new InetSocketAddress(0)));
        addresses.stream()
                .flatMap(text -> Addresses.parseList(text).stream())
                .forEach(address -> peers.put(PeerId.of("address." + peers.size()), address));
        Builder builder = builder(self, peers);
        builder.isClient = true;
        return builder.polling(Duration.ZERO);
    }

    /** Returns a builder that starts with these settings. */
    public Builder toBuilder() {
        return set.copy();
    }

    public PeerId self() {
        return set.self;
    }

    public Map<PeerId, InetSocketAddress> peers() {
        return set.peers;
    }

    public InetSocketAddress listen() {
        return set.listen;
    }

    public String cluster() {
        return set.cluster;
    }

    public boolean acceptsUnknownPeers() {
        return set.acceptsUnknownPeers;
    }

    public int frameBytesMax() {
        return set.frameBytesMax;
    }

    public long outboundBytesMax() {
        return set.outboundBytesMax;
    }

    public Duration handshakeTimeout() {
        return set.handshakeTimeout;
    }

    public Duration reconnectMin() {
        return set.reconnectMin;
    }

    public Duration reconnectMax() {
        return set.reconnectMax;
    }

    public Duration idleTimeout() {
        return set.idleTimeout;
    }

    public int threads() {
        return set.threads;
    }

    public Duration polling() {
        return set.polling;
    }

    /** Returns how long the event loops of a process with this quota poll. */
    Duration pollingUnder(CpuQuota quota) {
        return set.isPollingSet || !quota.exists() ? set.polling : Duration.ZERO;
    }

    public boolean isClient() {
        return set.isClient;
    }

    public Optional<TlsOptions> tls() {
        return set.tls;
    }

    public Optional<Callable<TlsKeys>> tlsKeys() {
        return set.tlsKeys;
    }

    public Optional<Path> secretFile() {
        return set.secretFile;
    }

    public boolean insecure() {
        return set.insecure;
    }

    /** Returns whether there is a credential: {@link Builder#secretFile}, {@link Builder#tls} or {@link Builder#tlsKeys}. */
    public boolean usesTls() {
        return set.secretFile.isPresent() || set.tls.isPresent() || set.tlsKeys.isPresent();
    }

    public Optional<Supplier<char[]>> tlsPassword() {
        return set.tlsPassword;
    }

    public Optional<Resolver> resolver() {
        return set.resolver;
    }

    /** Returns whether all settings are equal. */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof NettyOptions that && settings().equals(that.settings());
    }

    @Override
    public int hashCode() {
        return settings().hashCode();
    }

    private List<Object> settings() {
        return List.of(
                set.self,
                set.peers,
                set.listen,
                set.cluster,
                set.acceptsUnknownPeers,
                set.frameBytesMax,
                set.outboundBytesMax,
                set.handshakeTimeout,
                set.reconnectMin,
                set.reconnectMax,
                set.idleTimeout,
                set.threads,
                set.polling,
                set.isPollingSet,
                set.isClient,
                set.secretFile,
                set.insecure,
                set.tls,
                set.tlsKeys,
                set.tlsPassword,
                set.resolver);
    }

    /** Collects settings. Each one that is not set keeps its default. */
    public static final class Builder implements Cloneable {
        private PeerId self;
        private Map<PeerId, InetSocketAddress> peers;
        private InetSocketAddress listen;
        private String cluster = "default";
        private boolean acceptsUnknownPeers = true;
        private int frameBytesMax = 32 * MIB;
        private long outboundBytesMax = 64L * MIB;
        private Duration handshakeTimeout = Duration.ofSeconds(5);
        private Duration reconnectMin = Duration.ofMillis(50);
        private Duration reconnectMax = Duration.ofMillis(250);
        private Duration idleTimeout = Duration.ofMillis(1_500);
        private int threads = 1;
        private Duration polling = Duration.ofNanos(200_000);
        private boolean isPollingSet;
        private boolean isClient;
        private Optional<Path> secretFile = Optional.ofNullable(System.getenv(SECRET_VARIABLE))
                .filter(name -> !name.isBlank())
                .map(Path::of);
        private boolean insecure = Boolean.parseBoolean(System.getenv(INSECURE_VARIABLE));
        private Optional<TlsOptions> tls = Optional.empty();
        private Optional<Callable<TlsKeys>> tlsKeys = Optional.empty();
        private Optional<Supplier<char[]>> tlsPassword = Optional.empty();
        private Optional<Resolver> resolver = Optional.empty();

        private Builder(PeerId self, Map<PeerId, InetSocketAddress> peers) {
            InetSocketAddress address = peers.get(self);
            if (address == null) {
                throw new IllegalArgumentException("no address for " + self + " itself among " + peers.keySet());
            }
            this.self = self;
            this.peers = peers;
            listen = address;
        }

        /**
         * Sets the name of the cluster. Peers of different clusters refuse each other. Default: {@code default}.
         */
        public Builder cluster(String name) {
            cluster = name;
            return this;
        }

        /**
         * Sets the address on which this process listens, if the peers connect to another one. Port 0 takes any free
         * port. Default: the address of this process among the peers.
         */
        public Builder listen(InetSocketAddress address) {
            listen = address;
            return this;
        }

        /** Sets that address as {@code host:port}. Throws {@link IllegalArgumentException} if it is invalid. */
        public Builder listen(String address) {
            return listen(Addresses.parse(address));
        }

        /**
         * Sets whether peers without an address here may connect. They need the right {@link #cluster}. A process must
         * accept them to join a group whose members it does not know, and to hear from members that joined while it was
         * down. Refusing them is no protection, because only TLS makes a peer prove its id; it only detects wrong
         * addresses earlier. So turn this off only if the peers never change. Default: true.
         */
        public Builder acceptsUnknownPeers(boolean accepts) {
            acceptsUnknownPeers = accepts;
            return this;
        }

        /**
         * Sets the maximum length of a frame, in bytes. Longer frames are not sent. A longer frame that arrives closes
         * its connection. Use the same value on all peers. Default: 32 MiB.
         */
        public Builder frameBytesMax(int bytes) {
            frameBytesMax = bytes;
            return this;
        }

        /**
         * Sets the maximum memory of the frames that wait for one peer, in bytes. Further frames are dropped. Default:
         * 64 MiB.
         */
        public Builder outboundBytesMax(long bytes) {
            outboundBytesMax = bytes;
            return this;
        }

        /** Sets how long the handshake on a new connection may take. Default: 5 s. */
        public Builder handshakeTimeout(Duration timeout) {
            handshakeTimeout = timeout;
            return this;
        }

        /**
         * Sets the shortest and the longest pause between two attempts to connect. Of two peers, the one with the
         * smaller id connects. If it does not try for 500 ms, or 8 times the longest pause, the other one connects.
         * A founder that has lost its disk waits 1 s for its peers, so keep the longest pause below that. If nothing
         * was sent to a peer for 240 times the longest pause, attempts end until the next frame. Defaults: 50 ms and
         * 250 ms.
         */
        public Builder reconnect(Duration min, Duration max) {
            reconnectMin = min;
            reconnectMax = max;
            return this;
        }

        /**
         * Sets how long a connection may receive nothing before it is closed. An attempt to connect ends after half of
         * this time. Use more than twice the round trip of the network. Members and clients may have different values.
         * Default: 1.5 s.
         */
        public Builder idleTimeout(Duration timeout) {
            idleTimeout = timeout;
            return this;
        }

        /**
         * Encrypts and authenticates all connections with the secret of the cluster. A remote client may have a client key
         * instead. {@link ClusterSecret} creates both files. The transport reads the file again each second. Of this, {@link
         * #tls} and {@link #tlsKeys}, the last call counts. Default: the file that the environment variable {@code
         * CONSENSO_SECRET_FILE} names, if it is set.
         */
        public Builder secretFile(Path file) {
            secretFile = Optional.of(file);
            tls = Optional.empty();
            tlsKeys = Optional.empty();
            return this;
        }

        /**
         * Sets whether connections without TLS are allowed beyond loopback. Any program that reaches a node can then read
         * and change all groups. A transport that also has a credential prefers TLS, and accepts and makes both kinds of
         * connection, so that a running cluster can turn TLS on one node at a time. Default: whether the environment
         * variable {@code CONSENSO_INSECURE} is {@code true}.
         */
        public Builder insecure(boolean allowsPlain) {
            insecure = allowsPlain;
            return this;
        }

        /** Encrypts and authenticates all connections with certificates of your own, in place of a secret. Default: none. */
        public Builder tls(TlsOptions files) {
            secretFile = Optional.empty();
            tls = Optional.of(files);
            tlsKeys = Optional.empty();
            return this;
        }

        /**
         * Encrypts and authenticates all connections with keys from memory. They replace a secret and the files
         * of {@link #tls}. The transport calls the source at its start, and then each second on a thread that may block. Changes
         * apply to new connections. If a later call throws, or its keys are unusable, the transport warns and keeps the
         * previous ones. Default: none.
         */
        public Builder tlsKeys(Callable<TlsKeys> source) {
            secretFile = Optional.empty();
            tlsKeys = Optional.of(source);
            tls = Optional.empty();
            return this;
        }

        /**
         * Sets the password of the key stores among the files of {@link #tls}. The supplier is called whenever a store
         * is opened, also after it was replaced. Default: none, which selects the file {@code tls.password} beside the
         * store.
         */
        public Builder tlsPassword(Supplier<char[]> password) {
            tlsPassword = Optional.of(password);
            return this;
        }

        /**
         * Sets what resolves the addresses of the peers, for example with a service registry. It does not resolve the
         * address of {@link #listen}. Default: none, which selects {@link Resolver#SYSTEM}.
         */
        public Builder resolver(Resolver own) {
            resolver = Optional.of(own);
            return this;
        }

        /** Sets how many event loop threads serve the connections. Default: 1. */
        public Builder threads(int count) {
            threads = count;
            return this;
        }

        /**
         * Sets how long an event loop thread polls its sockets before it sleeps, at most 1 ms. This shortens latencies.
         * But if frames arrive at shorter intervals, the thread uses all processor time that other threads leave.
         * Default: 200 microseconds; zero for a client, and if a cgroup sets a quota of processor time when the transport
         * starts.
         */
        public Builder polling(Duration max) {
            polling = max;
            isPollingSet = true;
            return this;
        }

        /** Throws {@link IllegalArgumentException} if a setting cannot work. */
        public NettyOptions build() {
            require(
                    !cluster.isEmpty() && cluster.length() <= 256,
                    "a cluster id has 1 to 256 characters: " + ForeignText.quoted(cluster));
            require(frameBytesMax >= 1 && frameBytesMax <= 1024 * MIB, "frameBytesMax is 1 to 1 GiB: " + frameBytesMax);
            require(
                    outboundBytesMax
                            >= (long) frameBytesMax + WireFormat.OVERHEAD_BYTES_MAX + FrameBuffers.BUFFER_COST_BYTES,
                    "outboundBytesMax leaves no room for one longest frame: " + outboundBytesMax);
            requireMillis(handshakeTimeout, "handshakeTimeout");
            requireMillis(reconnectMin, "reconnectMin");
            requireMillis(reconnectMax, "reconnectMax");
            requireMillis(idleTimeout, "idleTimeout");
            require(
                    reconnectMin.compareTo(reconnectMax) <= 0,
                    "reconnectMin is longer than reconnectMax: " + reconnectMin);
            require(threads >= 1, "at least one thread is needed: " + threads);
            require(
                    !polling.isNegative() && polling.compareTo(Duration.ofMillis(1)) <= 0,
                    "polling is 0 to 1 ms: " + polling);
            require(
                    isClient || tls.map(files -> files.identity().isPresent()).orElse(true),
                    "with TLS, a member needs a certificate and a key");
            return new NettyOptions(copy());
        }

        private static void require(boolean holds, String message) {
            if (!holds) {
                throw new IllegalArgumentException(message);
            }
        }

        private static void requireMillis(Duration duration, String name) {
            require(
                    duration.compareTo(Duration.ofMillis(1)) >= 0 && duration.compareTo(Duration.ofDays(1)) <= 0,
                    name + " is 1 ms to 1 day: " + duration);
        }

        private Builder copy() {
            try {
                return (Builder) clone();
            } catch (CloneNotSupportedException e) {
                throw new AssertionError(e);
            }
        }
    }
}
