// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.connection;

import io.consenso.Addresses;
import io.consenso.ForeignText;
import io.consenso.transport.netty.NettyOptions;
import io.consenso.transport.netty.Resolver;
import io.consenso.transport.netty.internal.dns.SystemResolver;
import io.consenso.transport.netty.internal.flow.Backoff;
import io.consenso.transport.netty.internal.thread.EventLoops;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Connects to a peer at one address. A periodic check starts an attempt if there is neither a connection nor a pending
 * attempt. The check does not depend on callbacks of earlier attempts, so an error in a callback cannot stop it.
 *
 * <p>Of two peers, the one with the smaller id connects first. If it does not try for some time, it may not know the
 * address of the other one, which then connects.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failure closes the channel, and the next check sees that
public final class Dialer {
    /** The other peer connects if the first one has not tried for this number of the longest pauses. */
    private static final int SILENT_PAUSES = 8;

    /** It must arrive while the {@link Contacts} of a peer that has restarted at once still wait. */
    private static final long SILENCE_NANOS_MAX = 500_000_000;

    /**
     * Attempts pause if nothing was sent to the peer for this number of the longest pauses. It may have been removed.
     */
    private static final int UNUSED_PAUSES = 240;

    private final Endpoint endpoint;
    private final Link link;
    private final Resolver resolver;
    private final Executor lookups;
    private final EventLoop loop;
    private final Bootstrap bootstrap;
    private final Backoff backoff;
    private final long attemptNanosMax;
    private final long silenceNanosMin;
    private final InetSocketAddress address;
    private volatile @Nullable Future<?> checks;
    private volatile boolean isStopped;
    private volatile boolean isLookingUp;
    private volatile @Nullable List<InetSocketAddress> answer;

    // Accessed only on the event loop.
    private final Deque<InetSocketAddress> untried = new ArrayDeque<>();
    private List<InetSocketAddress> known;
    private InetSocketAddress latest;
    private InetSocketAddress lastGood;
    private @Nullable Channel channel;
    private boolean hasBeenUp;
    private boolean triesPlain;
    private long lookupStartedNanos;
    private long lookupNanosMax;
    private long startedNanos = System.nanoTime();
    private long pauseNanos;

    public Dialer(
            Endpoint endpoint,
            Link link,
            InetSocketAddress address,
            EventLoops loops,
            EventLoop loop,
            Resolver resolver,
            Executor lookups) {
        this.endpoint = endpoint;
        this.link = link;
        this.address = address;
        known = address.isUnresolved() ? List.of() : List.of(address);
        latest = address;
        lastGood = address;
        this.resolver = resolver;
        this.lookups = lookups;
        NettyOptions options = endpoint.options();
        this.loop = loop;
        bootstrap = new Bootstrap()
                .group(loop)
                .channelFactory(loops.client())
                // TCP retransmits a SYN after 1, 2, 4 and more seconds. A new attempt connects sooner after a network
                // failure.
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, Math.max(1, (int)
                        options.idleTimeout().dividedBy(2).toMillis()))
                .handler(new ConnectionInitializer(endpoint, this));
        backoff = new Backoff(options.reconnectMin(), options.reconnectMax(), new SplittableRandom());
        attemptNanosMax = options.idleTimeout().plus(options.handshakeTimeout()).toNanos();
        lookupNanosMax = attemptNanosMax;
        silenceNanosMin = endpoint.dialsFirst(link.peer())
                ? 0
                : Math.min(
                        SILENCE_NANOS_MAX,
                        SILENT_PAUSES * options.reconnectMax().toNanos());
    }

    Link link() {
        return link;
    }

    /**
     * Returns whether the current attempt goes without TLS although the transport has a credential. An {@code insecure}
     * transport does that after each handshake with TLS that has failed, because the peer may have no credential yet.
     */
    boolean triesPlain() {
        return triesPlain;
    }

    /** Starts the first attempt at once, and the periodic check. */
    void start() {
        checks = EventLoops.repeat(
                loop, this::check, 0, endpoint.options().reconnectMin().toNanos());
    }

    /** Ends all attempts at the next check. An existing connection stays open. Thread-safe. */
    void stop() {
        isStopped = true;
    }

    /** Records that the handshake of the current attempt has succeeded. Returns the address. Event loop. */
    String onAccepted() {
        hasBeenUp = true;
        return Addresses.format(address);
    }

    private void check() {
        if (loop.isShuttingDown()) {
            return;
        }
        if (isStopped) {
            end();
            return;
        }
        endAttemptIfMoved();
        if (link.connection() != null) {
            triesPlain = false;
        }
        long unusedNanosMax = UNUSED_PAUSES * endpoint.options().reconnectMax().toNanos();
        if (isInUse(channel) || !link.isSilent(silenceNanosMin) || link.isUnused(unusedNanosMax)) {
            return;
        }
        if (hasBeenUp) {
            hasBeenUp = false;
            lastGood = latest;
            untried.clear();
            answer = null;
            lookupNanosMax = attemptNanosMax;
            backoff.reset();
        }
        List<InetSocketAddress> found = answer;
        if (found != null) {
            answer = null;
            if (!known.contains(found.getFirst())) {
                // The name has changed, and an attempt at the former address may take long.
                lastGood = found.getFirst();
            }
            known = found;
            tryKnown();
            connectToNext();
        } else if (System.nanoTime() - startedNanos >= pauseNanos) {
            startedNanos = System.nanoTime();
            pauseNanos = backoff.nextNanos();
            attempt();
        }
    }

    /** Looks the name up during a slow attempt, and ends that attempt if the name has a new address. */
    private void endAttemptIfMoved() {
        Channel attempt = channel;
        if (attempt == null || !attempt.isOpen() || hasBeenUp) {
            return;
        }
        List<InetSocketAddress> found = answer;
        if (found != null && !known.containsAll(found)) {
            attempt.close();
        } else if (found != null) {
            answer = null;
        } else if (!isLookingUp && System.nanoTime() - lookupStartedNanos > SystemResolver.KEEP_NANOS) {
            lookUp();
        }
    }

    private void end() {
        if (channel != null && !hasBeenUp) {
            channel.close();
        }
        Future<?> periodic = checks;
        if (periodic != null) {
            periodic.cancel(false);
        }
    }

    /**
     * Resolves the host name before each round through its addresses. If the lookup has not finished by the next
     * attempt, that attempt uses the addresses from the last lookup.
     */
    private void attempt() {
        boolean isNewRound = untried.isEmpty();
        if (isNewRound) {
            tryKnown();
        }
        if (isNewRound && (!isLookingUp || isLookupLost())) {
            lookUp();
        } else {
            connectToNext();
        }
    }

    /**
     * Returns whether the current lookup has timed out. Its thread may hang forever, so the timeout doubles each time,
     * which limits the number of such threads.
     */
    private boolean isLookupLost() {
        boolean isLost = System.nanoTime() - lookupStartedNanos > lookupNanosMax;
        if (isLost) {
            lookupNanosMax *= 2;
        }
        return isLost;
    }

    private void tryKnown() {
        untried.clear();
        untried.addAll(known);
        if (untried.remove(lastGood)) {
            untried.addFirst(lastGood);
        }
    }

    private boolean isInUse(@Nullable Channel attempt) {
        if (attempt == null || !attempt.isOpen()) {
            return false;
        }
        if (link.connection() == null && System.nanoTime() - startedNanos > attemptNanosMax) {
            // An earlier error prevented the timeouts of this attempt from being scheduled.
            attempt.close();
        }
        return true;
    }

    /** Runs the lookup on a separate thread: a slow name server must not delay open connections. */
    private void lookUp() {
        isLookingUp = true;
        lookupStartedNanos = System.nanoTime();
        try {
            lookups.execute(this::resolve);
        } catch (Throwable t) {
            // No thread could be created, or the transport is closing.
            isLookingUp = false;
            failed(ForeignText.reason(t));
        }
    }

    private void resolve() {
        try {
            List<InetSocketAddress> found = List.copyOf(resolver.resolve(address));
            if (found.isEmpty() || found.stream().anyMatch(InetSocketAddress::isUnresolved)) {
                // Netty would resolve it on the event loop.
                failed("the resolver must return resolved addresses, but returned " + found);
            } else {
                answer = found;
            }
        } catch (UnknownHostException _) {
            failed("unknown host " + address.getHostString());
        } catch (Throwable t) {
            failed(ForeignText.reason(t));
        } finally {
            isLookingUp = false;
        }
        try {
            // Connect now instead of at the next periodic check.
            loop.execute(this::check);
        } catch (RejectedExecutionException _) {
            // The transport is closing.
        }
    }

    private void connectToNext() {
        InetSocketAddress next = untried.poll();
        if (next == null) {
            return;
        }
        Optional<String> refusal = LoopbackRule.dialRefusal(endpoint.options(), next);
        if (refusal.isPresent()) {
            endpoint.log().warn("loopback " + link.peer(), refusal.get());
            endpoint.receivers().refused(link.peer(), refusal.get(), true);
            return;
        }
        latest = next;
        startedNanos = System.nanoTime();
        ChannelFuture connecting = bootstrap.connect(next);
        channel = connecting.channel();
        connecting.addListener(done -> {
            if (done.isSuccess()) {
                link.onAttempt(null);
                connecting.channel().closeFuture().addListener(_ -> onClosed());
            } else {
                triesPlain = false;
                failed(ForeignText.reason(done.cause()));
            }
        });
    }

    private void onClosed() {
        triesPlain = endpoint.options().insecure() && !hasBeenUp && !triesPlain;
        if (!hasBeenUp
                && System.nanoTime() - startedNanos
                        < endpoint.options().handshakeTimeout().toNanos()) {
            link.onAttemptClosed();
        }
    }

    private void failed(String reason) {
        // Netty puts the name of the system call before the error, and the address after it.
        String error = reason.replaceAll("^\\w+\\(\\.\\.\\) failed[^:]*: |: \\S*/\\S+$", "");
        link.onAttempt(Addresses.format(address) + " (" + error + ")");
        endpoint.log().cannotConnect(link.peer(), reason);
    }
}
