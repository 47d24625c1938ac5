// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty;

import io.consenso.Addresses;
import io.consenso.PeerId;
import io.consenso.spi.Frame;
import io.consenso.spi.Host;
import io.consenso.spi.MemoryBudget;
import io.consenso.spi.Surroundings;
import io.consenso.spi.Transport;
import io.consenso.transport.netty.internal.connection.AddressProbe;
import io.consenso.transport.netty.internal.connection.Connection;
import io.consenso.transport.netty.internal.connection.Contacts;
import io.consenso.transport.netty.internal.connection.Dialer;
import io.consenso.transport.netty.internal.connection.Endpoint;
import io.consenso.transport.netty.internal.connection.Link;
import io.consenso.transport.netty.internal.connection.Listener;
import io.consenso.transport.netty.internal.connection.PlainConnections;
import io.consenso.transport.netty.internal.connection.Route;
import io.consenso.transport.netty.internal.connection.ServerTracker;
import io.consenso.transport.netty.internal.flow.ConnectionLimit;
import io.consenso.transport.netty.internal.flow.VirtualSenders;
import io.consenso.transport.netty.internal.report.RateLimitedLog;
import io.consenso.transport.netty.internal.thread.CpuQuota;
import io.consenso.transport.netty.internal.thread.EventLoops;
import io.consenso.transport.netty.internal.thread.LoopThread;
import io.consenso.transport.netty.internal.tls.SecretSource;
import io.consenso.transport.netty.internal.tls.Tls;
import io.consenso.transport.netty.internal.tls.TlsFiles;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.channel.group.ChannelGroup;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Carries frames over TCP. Any two peers share one connection for all of their groups. The one with the smaller id
 * makes it, and makes it again, after a pause, whenever it is lost. If it does not, for example because it does not know
 * the other's address, the other one does. Each connection begins with a handshake in which both sides check cluster,
 * protocol version and identity. A second process with the same id is refused while the first one answers. Beyond
 * loopback, a transport needs a credential, usually {@link NettyOptions.Builder#secretFile}, and then uses mutual TLS.
 *
 * <p>Addresses have the form {@code host:port}, with an IPv6 address in brackets.
 *
 * <p>On one connection, frames arrive in the order in which one thread sent them, each at most once. What is sent while
 * there is none is dropped, as is what a peer that does not keep up leaves in the queue beyond {@link
 * NettyOptions#outboundBytesMax()}, and what is sent to this process itself. Receivers are called on the event loop
 * threads: with one thread (the default) one at a time.
 *
 * <p>An open connection between a client and a member loses no frame that has a receiver. If a frame cannot be queued,
 * the connection is closed after the earlier ones.
 *
 * <p>Thread-safe.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failure closes the channel, which its handler processes
public final class NettyTransport implements Transport {
    private static final long CLOSE_SECONDS_MAX = 5;
    private static final long RELOAD_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final Host HOST = Host.system();

    private final Endpoint endpoint;
    private final EventLoops loops;
    private final Resolver resolver;
    private final ExecutorService lookups;
    private final Optional<Channel> listener;
    private final VirtualSenders virtualSenders;
    private final Contacts contacts;
    private final ConcurrentMap<PeerId, Route> routes = new ConcurrentHashMap<>();

    private NettyTransport(Endpoint endpoint, EventLoops loops, Resolver resolver, Optional<Channel> listener) {
        this.endpoint = endpoint;
        this.loops = loops;
        this.resolver = resolver;
        this.lookups = lookups(endpoint.options());
        this.listener = listener;
        this.contacts = Contacts.start(endpoint, loops.group().next());
        this.virtualSenders = new VirtualSenders(
                HOST.lightLane("consenso-send"), endpoint.options().outboundBytesMax());
    }

    /**
     * Listens on the address of {@code self} in {@code peers}, and starts connecting to the other peers.
     *
     * @throws java.net.BindException if the address cannot be used; the message names it
     */
    public static NettyTransport bind(PeerId self, Map<PeerId, InetSocketAddress> peers) throws IOException {
        return bind(NettyOptions.builder(self, peers).build());
    }

    /**
     * Listens on the address of {@code self} in a list of peers, and starts connecting to the other peers. For TLS and
     * other settings, pass the same arguments to {@link NettyOptions#builder(PeerId, String)}.
     *
     * @param peers a list such as {@code a=one:7000, b=10.0.0.2:7000, c=[fd00::3]:7000}; see {@link Addresses}
     * @throws IllegalArgumentException if the list is invalid, or if it has no address for {@code self}
     * @throws java.net.BindException if the address cannot be used; the message names it
     */
    public static NettyTransport bind(PeerId self, String peers) throws IOException {
        return bind(NettyOptions.builder(self, peers).build());
    }

    /** Returns the transport of a remote client. It connects to these members, given as {@code host:port}. */
    public static NettyTransport client(String... addresses) throws IOException {
        return bind(NettyOptions.client(List.of(addresses)).build());
    }

    /**
     * Listens, unless the options are those of a client, and starts connecting to the peers.
     *
     * @throws java.net.BindException if the address cannot be used; the message names it
     * @throws IOException if an address beyond loopback needs a credential, if the credential cannot be used, or if the
     *     class path mixes versions of Netty
     */
    public static NettyTransport bind(NettyOptions options) throws IOException {
        NettyVersions.check(
                NettyTransport.class.getClassLoader(),
                mixed -> new RateLimitedLog(options.self()).warn("versions", mixed));
        return bind(options, options.resolver().orElse(Resolver.SYSTEM));
    }

    static NettyTransport bind(NettyOptions options, Resolver resolver) throws IOException {
        String name = "consenso-transport-" + options.self();
        return bind(
                options,
                resolver,
                EventLoops.start(
                        options.threads(),
                        options.pollingUnder(new CpuQuota(Path.of("/"))),
                        new LoopThread.Factory(name)));
    }

    static NettyTransport bind(NettyOptions options, Resolver resolver, EventLoops loops) throws IOException {
        Endpoint endpoint;
        try {
            endpoint = Endpoint.of(options, keys(options));
        } catch (Throwable t) {
            stopAndWait(loops);
            throw t;
        }
        try {
            Optional<Channel> listener =
                    options.isClient() ? Optional.empty() : Optional.of(Listener.bind(endpoint, loops));
            Surroundings ofCaller = Surroundings.capture();
            Resolver surrounded = address -> ofCaller.call(() -> resolver.resolve(address));
            NettyTransport transport = new NettyTransport(endpoint, loops, surrounded, listener);
            options.peers().forEach(transport::connect);
            endpoint.tls()
                    .ifPresent(tls -> EventLoops.repeat(
                            loops.group().next(), () -> tls.reload(transport.lookups), RELOAD_NANOS, RELOAD_NANOS));
            return transport;
        } catch (Throwable t) {
            stop(endpoint, loops);
            throw t;
        }
    }

    private static Optional<TlsFiles.Source> keys(NettyOptions options) {
        return options.tls()
                .<TlsFiles.Source>map(paths -> () -> TlsFiles.read(paths))
                .or(() -> options.tlsKeys().map(TlsKeys::asFiles))
                .or(() -> options.secretFile().map(file -> new SecretSource(file, options)));
    }

    /** Returns an executor for name lookups and for reading files. It has no threads while it is idle. */
    private static ExecutorService lookups(NettyOptions options) {
        return new ThreadPoolExecutor(
                0,
                Integer.MAX_VALUE,
                1,
                TimeUnit.SECONDS,
                new SynchronousQueue<>(),
                Surroundings.library().threads("consenso-lookup-" + options.self()));
    }

    private void connect(PeerId peer, InetSocketAddress address) {
        if (peer.equals(self())) {
            return;
        }
        Surroundings.runOnPlatformThread(
                HOST,
                () -> routes.computeIfAbsent(peer, added -> newRoute(added, address))
                        .moveTo(address));
    }

    /** All dialers of a peer share an event loop, so that a handshake sees the connection of another one. */
    private Route newRoute(PeerId peer, InetSocketAddress address) {
        Link link = endpoint.link(peer);
        EventLoop loop = loops.group().next();
        return new Route(link, address, each -> new Dialer(endpoint, link, each, loops, loop, resolver, lookups));
    }

    @Override
    public PeerId self() {
        return endpoint.options().self();
    }

    /**
     * Returns the address of this process among the peers in the options. If its port there is 0, it contains the
     * actual port.
     */
    @Override
    public String address() {
        InetSocketAddress own =
                Objects.requireNonNull(endpoint.options().peers().get(self()));
        return Addresses.format(
                own.getHostString(), own.getPort() == 0 ? localAddress().getPort() : own.getPort());
    }

    @Override
    public Set<PeerId> peers() {
        Set<PeerId> peers = new HashSet<>(routes.keySet());
        peers.add(self());
        return Set.copyOf(peers);
    }

    @Override
    public Optional<Set<PeerId>> peersInContact() {
        return contacts.peers();
    }

    @Override
    public void connect(PeerId peer, String address) {
        InetSocketAddress parsed = Addresses.parse(address);
        try {
            connect(peer, parsed);
        } catch (RejectedExecutionException _) {
            // The transport is closed.
        }
    }

    @Override
    public boolean setAlternatives(PeerId peer, List<String> addresses) {
        Route route = routes.get(peer);
        try {
            if (route != null) {
                List<InetSocketAddress> parsed = addresses.stream()
                        .flatMap(text -> tryParse(text).stream())
                        .toList();
                Surroundings.runOnPlatformThread(HOST, () -> route.setAlternatives(parsed));
            }
        } catch (RejectedExecutionException _) {
            // The transport is closed.
        }
        return true;
    }

    private static Optional<InetSocketAddress> tryParse(String address) {
        try {
            return Optional.of(Addresses.parse(address));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    @Override
    public Optional<String> addressOf(PeerId peer) {
        return peer.equals(self())
                ? Optional.of(address())
                : Optional.ofNullable(routes.get(peer))
                        .map(route -> Surroundings.callOnPlatformThread(HOST, route::address));
    }

    @Override
    public Optional<String> connectFailure(PeerId peer) {
        return Optional.ofNullable(link(peer)).flatMap(Link::connectFailure);
    }

    @Override
    public boolean isListening(PeerId peer) {
        Link link = link(peer);
        return link != null && routes.containsKey(peer) && link.isListening();
    }

    /**
     * Opens a TCP connection to each address of these peers, and closes it again. Also returns the peers that are
     * connected.
     */
    @Override
    public Map<PeerId, String> probe(Set<PeerId> peers, Duration timeout) throws IOException {
        Map<PeerId, List<InetSocketAddress>> known = new HashMap<>();
        Surroundings.runOnPlatformThread(
                HOST, () -> routes.forEach((peer, route) -> known.put(peer, route.addresses())));
        known.keySet().retainAll(peers);
        List<InetSocketAddress> answering = new AddressProbe(resolver, lookups, localAddress())
                .answering(
                        known.values().stream().flatMap(List::stream).distinct().toList(), timeout);
        Map<PeerId, String> found = new TreeMap<>();
        known.forEach((peer, addresses) -> addresses.stream()
                .filter(answering::contains)
                .findFirst()
                .map(Addresses::format)
                .or(() -> addressOf(peer).filter(_ -> isConnected(peer)))
                .ifPresent(address -> found.put(peer, address)));
        return found;
    }

    @Override
    public boolean authenticates() {
        return endpoint.tls().isPresent();
    }

    @Override
    public boolean isAdministrator(PeerId client) {
        return endpoint.tls()
                .filter(tls -> tls.admitted().isAdministrator(client))
                .isPresent();
    }

    /** Returns true for an administrator, and for a connection without TLS, on which nobody can prove a role. */
    @Override
    public boolean mayAdminister(PeerId client) {
        Link link = link(client);
        return link != null && (!authenticates() || link.isPlain() || isAdministrator(client));
    }

    @Override
    public List<String> advice() {
        return Stream.of(
                        PlainConnections.advice(endpoint, localAddress()),
                        endpoint.tls().flatMap(Tls::problem))
                .flatMap(Optional::stream)
                .toList();
    }

    /** Returns when the certificate that new connections use expires, or one of its chain if that is earlier. */
    @Override
    public Optional<Instant> certificateExpiry() {
        return endpoint.tls().flatMap(Tls::expiry);
    }

    private @Nullable Link link(PeerId peer) {
        Link link = endpoint.links().get(peer);
        return link != null ? link : endpoint.clients().get(peer);
    }

    @Override
    public void subscribe(String group, Receiver receiver) {
        Surroundings.runOnPlatformThread(HOST, () -> endpoint.receivers().subscribe(group, receiver));
    }

    @Override
    public void unsubscribe(String group) {
        Surroundings.runOnPlatformThread(HOST, () -> endpoint.receivers().unsubscribe(group));
    }

    @Override
    public int frameBytesMax() {
        return endpoint.options().frameBytesMax();
    }

    @Override
    public int frameBytesMaxTo(PeerId to) {
        Link link = link(to);
        Connection connection = link == null ? null : link.connection();
        return connection == null ? frameBytesMax() : connection.frameBytesMax();
    }

    @Override
    public void send(String group, PeerId to, Frame frame) {
        if (!HOST.isCallerVirtual()) {
            sendNow(group, to, frame);
        } else if (!virtualSenders.trySend(frame.length(), () -> sendNow(group, to, frame))) {
            endpoint.counters().dropped();
        }
    }

    private void sendNow(String group, PeerId to, Frame frame) {
        try {
            Link link = link(to);
            Connection connection = link == null ? null : link.connection();
            if (connection == null) {
                endpoint.counters().dropped();
                if (link != null) {
                    link.onNeed();
                }
            } else {
                connection.send(group, frame);
            }
        } catch (OutOfMemoryError _) {
            // The transport may lose a frame, but must not throw an error to the sender.
            endpoint.counters().dropped();
        }
    }

    @Override
    public void limit(MemoryBudget budget, int connectionsMax) {
        endpoint.memory().setBudget(budget);
        endpoint.connections().setMax(connectionsMax);
    }

    @Override
    public long congestionNanos(PeerId peer, long aliveWithinNanos) {
        Link link = link(peer);
        Connection connection = link == null ? null : link.connection();
        return connection == null ? 0 : connection.congestionNanos(aliveWithinNanos);
    }

    @Override
    public boolean hasRoom(PeerId to, long frameBytes) {
        Link link = link(to);
        Connection connection = link == null ? null : link.connection();
        if (connection == null) {
            return true;
        }
        return connection.hasRoom(frameBytes + (HOST.isCallerVirtual() ? virtualSenders.waitingBytes() : 0));
    }

    /** Returns the sum of {@link NettyStats#framesDropped} and {@link NettyStats#badFrames}. */
    @Override
    public long framesDropped() {
        NettyStats stats = stats();
        return stats.framesDropped() + stats.badFrames();
    }

    @Override
    public int clients() {
        return endpoint.clients().size();
    }

    /**
     * Returns a bootstrap for a server of the application that uses the event loops of this transport. Then fewer
     * threads must be woken up for each request. The server's handlers must not block. Closing this transport also
     * closes the server and its connections. They count as clients in the node's limit of connections, and are closed at
     * once past it.
     */
    public ServerBootstrap newServer() {
        return new ServerBootstrap()
                .group(loops.group())
                .channelFactory(() -> ServerTracker.newChannel(loops.server(), endpoint));
    }

    @Override
    public boolean tryRun(Runnable task) {
        if (HOST.isCallerVirtual()) {
            return false;
        }
        for (EventExecutor loop : loops.group()) {
            if (LoopThread.isIn(loop)) {
                return false;
            }
        }
        try {
            loops.group().execute(task);
            return true;
        } catch (RejectedExecutionException _) {
            return false;
        }
    }

    /** Returns the address that this process listens on. If the options have port 0, it contains the actual port. */
    public InetSocketAddress localAddress() {
        return listener.map(channel -> (InetSocketAddress) channel.localAddress())
                .orElse(endpoint.options().listen());
    }

    /** Returns whether the peer is connected now. If not, frames sent to it are dropped. */
    public boolean isConnected(PeerId peer) {
        Link link = endpoint.links().get(peer);
        return link != null && link.connection() != null;
    }

    /** Returns how many connections to or from peers are open or being opened, plus the sockets of servers. */
    int sockets() {
        return endpoint.channels().size() - 1;
    }

    /** Returns the counters of this transport. */
    public NettyStats stats() {
        return endpoint.counters().read();
    }

    /**
     * Closes all connections and stops all threads. Frames that are still queued are dropped. No receiver is called
     * after this method has returned, with two exceptions: a receiver itself called this method, or a receiver blocked
     * for more than a few seconds.
     */
    @Override
    public void close() {
        Surroundings.runOnPlatformThread(HOST, this::end);
    }

    private void end() {
        virtualSenders.close();
        endpoint.receivers().close();
        endpoint.log().close();
        lookups.shutdownNow();
        endpoint.tls().ifPresent(Tls::close);
        boolean isCalledByReceiver = false;
        for (var loop : loops.group()) {
            isCalledByReceiver |= LoopThread.isIn(loop);
        }
        if (isCalledByReceiver) {
            close(endpoint.channels()).addListener(_ -> stop(loops));
        } else {
            stop(endpoint, loops);
        }
    }

    /** Closes the sockets, then stops the event loops. In the other order, Netty sometimes leaves sockets open. */
    private static void stop(Endpoint endpoint, EventLoops loops) {
        close(endpoint.channels()).awaitUninterruptibly(CLOSE_SECONDS_MAX, TimeUnit.SECONDS);
        stopAndWait(loops);
    }

    private static void stopAndWait(EventLoops loops) {
        stop(loops).awaitUninterruptibly(CLOSE_SECONDS_MAX, TimeUnit.SECONDS);
    }

    /** Closes the sockets, even if a handler of the application would delay that. */
    @SuppressWarnings("FutureReturnValueIgnored") // the returned future reports the end
    private static Future<?> close(ChannelGroup channels) {
        channels.close();
        channels.forEach(ConnectionLimit::closeAtOnce);
        return channels.newCloseFuture();
    }

    private static Future<?> stop(EventLoops loops) {
        return loops.group().shutdownGracefully(0, CLOSE_SECONDS_MAX, TimeUnit.SECONDS);
    }
}
