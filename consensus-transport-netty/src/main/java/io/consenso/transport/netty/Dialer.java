// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one peer connected. A periodic check starts a connection attempt if there is neither a connection nor a pending
 * attempt. The check does not depend on callbacks of earlier attempts, so an error in a callback cannot stop it.
 *
 * <p>Of two peers, the one with the smaller id connects first. If it does not try for some time, it may not know the
 * address of the other one, which then connects.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failure closes the channel, and the next check sees that
final class Dialer {
    /** The other peer connects if the first one has not tried for this number of the longest pauses. */
    private static final int SILENT_PAUSES = 8;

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
    private volatile InetSocketAddress wanted;
    private volatile boolean isLookingUp;
    private volatile @Nullable List<InetSocketAddress> answer;

    // Accessed only on the event loop.
    private final Deque<InetSocketAddress> untried = new ArrayDeque<>();
    private InetSocketAddress address;
    private List<InetSocketAddress> known;
    private InetSocketAddress latest;
    private InetSocketAddress lastGood;
    private @Nullable Channel channel;
    private long lookupStartedNanos;
    private long lookupNanosMax;
    private long startedNanos = System.nanoTime();
    private long pauseNanos;

    Dialer(
            Endpoint endpoint,
            Link link,
            InetSocketAddress address,
            EventLoops loops,
            Resolver resolver,
            Executor lookups) {
        this.endpoint = endpoint;
        this.link = link;
        this.address = address;
        wanted = address;
        known = withoutLookup(address);
        latest = address;
        lastGood = address;
        this.resolver = resolver;
        this.lookups = lookups;
        NettyOptions options = endpoint.options();
        loop = loops.group().next();
        bootstrap = new Bootstrap()
                .group(loop)
                .channel(loops.client())
                // TCP retransmits a SYN after 1, 2, 4 and more seconds. A new attempt connects sooner after a network
                // failure.
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, Math.max(1, (int)
                        options.idleTimeout().dividedBy(2).toMillis()))
                .handler(new ConnectionInitializer(endpoint, link));
        backoff = new Backoff(options.reconnectMin(), options.reconnectMax(), new SplittableRandom());
        attemptNanosMax = options.idleTimeout().plus(options.handshakeTimeout()).toNanos();
        lookupNanosMax = attemptNanosMax;
        silenceNanosMin = endpoint.dialsFirst(link.peer())
                ? 0
                : SILENT_PAUSES * options.reconnectMax().toNanos();
    }

    private static List<InetSocketAddress> withoutLookup(InetSocketAddress address) {
        return address.isUnresolved() ? List.of() : List.of(address);
    }

    /** Returns the current address of the peer. Thread-safe. */
    InetSocketAddress address() {
        return wanted;
    }

    /** Sets the address for all further attempts. An existing connection stays open. Thread-safe. */
    void moveTo(InetSocketAddress newAddress) {
        wanted = newAddress;
        link.onNeed();
    }

    /** Starts the first attempt at once, and the periodic check. */
    void start() {
        EventLoops.repeat(
                loop, this::check, 0, endpoint.options().reconnectMin().toNanos());
    }

    private void check() {
        if (loop.isShuttingDown()) {
            return;
        }
        if (!address.equals(wanted)) {
            forgetAddress();
        }
        long unusedNanosMax = UNUSED_PAUSES * endpoint.options().reconnectMax().toNanos();
        if (isInUse(channel) || !link.isSilent(silenceNanosMin) || link.isUnused(unusedNanosMax)) {
            return;
        }
        if (link.hasBeenUp()) {
            lastGood = latest;
            untried.clear();
            answer = null;
            lookupNanosMax = attemptNanosMax;
            backoff.reset();
        }
        List<InetSocketAddress> found = answer;
        if (found != null) {
            answer = null;
            known = found;
            tryKnown();
            connectToNext();
        } else if (System.nanoTime() - startedNanos >= pauseNanos) {
            startedNanos = System.nanoTime();
            pauseNanos = backoff.nextNanos();
            attempt();
        }
    }

    /** Starts again with the new address of the peer, and ends an attempt to connect to the old one. */
    private void forgetAddress() {
        InetSocketAddress next = wanted;
        known = withoutLookup(next);
        latest = next;
        lastGood = next;
        untried.clear();
        answer = null;
        isLookingUp = false;
        lookupNanosMax = attemptNanosMax;
        backoff.reset();
        pauseNanos = 0;
        if (channel != null && link.connection() == null) {
            channel.close();
        }
        // Last, so that the next check repeats all of this after an error.
        address = next;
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
            InetSocketAddress name = address;
            lookups.execute(() -> resolve(name));
        } catch (Throwable t) {
            // No thread could be created, or the transport is closing.
            isLookingUp = false;
            failed(RateLimitedLog.reason(t));
        }
    }

    private void resolve(InetSocketAddress name) {
        try {
            List<InetSocketAddress> found = List.copyOf(resolver.resolve(name));
            if (name.equals(wanted)) {
                answer = found;
            }
        } catch (UnknownHostException e) {
            failed("unknown host " + name.getHostString());
        } catch (Throwable t) {
            failed(RateLimitedLog.reason(t));
        } finally {
            isLookingUp = false;
        }
        try {
            // Connect now instead of at the next periodic check.
            loop.execute(this::check);
        } catch (RejectedExecutionException e) {
            // The transport is closing.
        }
    }

    private void connectToNext() {
        InetSocketAddress next = untried.poll();
        if (next == null) {
            return;
        }
        latest = next;
        startedNanos = System.nanoTime();
        ChannelFuture connecting = bootstrap.connect(next);
        channel = connecting.channel();
        connecting.addListener(done -> {
            if (!done.isSuccess()) {
                failed(RateLimitedLog.reason(done.cause()));
            }
        });
    }

    private void failed(String reason) {
        endpoint.log().cannotConnect(link.peer(), reason);
    }
}
