// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.connection;

import io.consenso.Addresses;
import io.consenso.transport.netty.Resolver;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.UnknownHostException;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Finds the addresses at which something accepts a TCP connection. It sends nothing, so the result does not depend on
 * the name of the cluster, on TLS or on the protocol.
 *
 * @param threads starts each task at once
 * @param own where this process listens, which may be the former address of a peer
 */
public record AddressProbe(Resolver resolver, Executor threads, InetSocketAddress own) {
    /** TCP sends the second SYN after one second, and the third after three. */
    private static final long CONNECT_MILLIS_MAX = 3_500;

    /** Tries all addresses at once. Throws if a name is not looked up in time, or if no socket is available. */
    public List<InetSocketAddress> answering(Collection<InetSocketAddress> addresses, Duration timeout)
            throws IOException {
        long deadline = System.nanoTime() + timeout.toNanos();
        int connectMillis = (int) Math.max(1, Math.min(CONNECT_MILLIS_MAX, timeout.toMillis() / 2));
        Map<InetSocketAddress, CompletableFuture<Boolean>> attempts = new LinkedHashMap<>();
        addresses.forEach(address -> attempts.put(
                address, CompletableFuture.supplyAsync(() -> anyAccepts(address, connectMillis), threads)));
        List<InetSocketAddress> answering = new ArrayList<>();
        for (var attempt : attempts.entrySet()) {
            if (await(attempt.getValue(), deadline, Addresses.format(attempt.getKey()))) {
                answering.add(attempt.getKey());
            }
        }
        return answering;
    }

    private static boolean await(CompletableFuture<Boolean> attempt, long deadline, String address) throws IOException {
        try {
            return attempt.get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            throw new IOException("cannot try " + address + ": looking up the name takes too long", e);
        } catch (ExecutionException e) {
            throw new IOException("cannot try " + address + ": " + e.getCause(), e);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while trying " + address);
        }
    }

    private boolean anyAccepts(InetSocketAddress address, int connectMillis) {
        List<InetSocketAddress> resolved;
        try {
            resolved = resolver.resolve(address);
        } catch (UnknownHostException _) {
            // The name of a lost machine is often gone.
            return false;
        }
        List<CompletableFuture<Boolean>> attempts = resolved.stream()
                .map(each -> CompletableFuture.supplyAsync(() -> accepts(each, connectMillis), threads))
                .toList();
        return attempts.stream().anyMatch(CompletableFuture::join);
    }

    private boolean accepts(InetSocketAddress address, int connectMillis) {
        try (SocketChannel channel = SocketChannel.open()) {
            return !isOwn(address) && connects(channel, address, connectMillis);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean connects(SocketChannel channel, InetSocketAddress address, int connectMillis) {
        try {
            channel.socket().connect(address, connectMillis);
            // On one host, a socket that gets the port of the address connects to itself.
            return !Objects.equals(channel.getLocalAddress(), channel.getRemoteAddress());
        } catch (IOException e) {
            // A reset follows an accepted connection. The JDK has no class for it.
            return String.valueOf(e.getMessage()).contains("reset");
        }
    }

    private boolean isOwn(InetSocketAddress address) throws IOException {
        if (own.isUnresolved() || address.getPort() != own.getPort()) {
            return false;
        }
        return own.getAddress().isAnyLocalAddress()
                ? NetworkInterface.getByInetAddress(address.getAddress()) != null
                : own.equals(address);
    }
}
