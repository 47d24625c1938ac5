// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.cluster;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Forwards local TCP connections with a limited rate and a delay in each direction. */
public final class SlowLink implements AutoCloseable {
    /** The buffer is small, so that a heartbeat waits only for little data. */
    private static final int BUFFER_BYTES = 16 << 10;
    /** How much lost time a busy link makes up for, because threads wake late. */
    private static final long CATCH_UP_NANOS = 5_000_000;
    /** The reads that may wait for their delay. */
    private static final int DELAYED_MAX = 4_096;

    private final ServerSocket listener = new ServerSocket();
    private final int target;
    private final long bytesPerSecond;
    private final long delayNanos;
    private final int bufferBytes;
    private final Set<Socket> callers = ConcurrentHashMap.newKeySet();
    private volatile boolean isDisconnected;

    /** Creates a link to a port of this machine. */
    SlowLink(int target, long bytesPerSecond) throws IOException {
        this(target, bytesPerSecond, Duration.ZERO);
    }

    /** Creates a link that also delays each direction by this time. */
    public SlowLink(int target, long bytesPerSecond, Duration delay) throws IOException {
        this(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), target, bytesPerSecond, delay);
    }

    /** Creates a link with a delay that listens at this address. */
    public SlowLink(InetSocketAddress listen, int target, long bytesPerSecond, Duration delay) throws IOException {
        delayNanos = delay.toNanos();
        // A long, fast link needs larger reads: a twentieth of the bytes under way.
        bufferBytes = (int) Math.max(BUFFER_BYTES, delayNanos / 1e9 * bytesPerSecond / 20);
        this.target = target;
        this.bytesPerSecond = bytesPerSecond;
        listener.setReceiveBufferSize(bufferBytes);
        listener.bind(listen);
        start(this::accept);
    }

    public int port() {
        return listener.getLocalPort();
    }

    private void accept() {
        while (!listener.isClosed()) {
            try {
                Socket caller = listener.accept();
                start(() -> forward(caller));
            } catch (IOException _) {
                // The link or the connection was closed.
            }
        }
    }

    private void forward(Socket caller) {
        callers.add(caller);
        try (caller;
                Socket called = new Socket()) {
            if (isDisconnected) {
                return;
            }
            called.setReceiveBufferSize(bufferBytes);
            // Without this option, small messages wait about 40 ms for an acknowledgement.
            called.setTcpNoDelay(true);
            caller.setTcpNoDelay(true);
            called.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), target));
            start(() -> copy(called, caller));
            copy(caller, called);
        } catch (IOException _) {
            // The target is down. The caller's connection is closed.
        } finally {
            callers.remove(caller);
        }
    }

    /** Copies data until one side closes its connection, then closes both. */
    private void copy(Socket from, Socket to) {
        ScheduledExecutorService delayed = Executors.newSingleThreadScheduledExecutor();
        Queue<Future<?>> underWay = new ArrayDeque<>();
        try (from;
                to;
                InputStream in = from.getInputStream();
                OutputStream out = to.getOutputStream()) {
            byte[] buffer = new byte[bufferBytes];
            long freeAt = System.nanoTime();
            for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                freeAt = Math.max(freeAt, System.nanoTime() - CATCH_UP_NANOS)
                        + TimeUnit.SECONDS.toNanos(count) / bytesPerSecond;
                LockSupport.parkNanos(freeAt - System.nanoTime());
                if (delayNanos == 0) {
                    out.write(buffer, 0, count);
                    continue;
                }
                byte[] chunk = Arrays.copyOf(buffer, count);
                Callable<Integer> write = () -> {
                    out.write(chunk);
                    return chunk.length;
                };
                underWay.add(delayed.schedule(write, delayNanos, TimeUnit.NANOSECONDS));
                if (underWay.size() > DELAYED_MAX) {
                    underWay.remove().get();
                }
            }
            for (Future<?> write : underWay) {
                write.get();
            }
        } catch (IOException | ExecutionException _) {
            // One side closed its connection.
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            delayed.shutdownNow();
        }
    }

    /** Closes all connections, and also new ones until {@link #reconnect} is called. Drops the delayed data. */
    public void disconnect() throws IOException {
        isDisconnected = true;
        cut();
    }

    void reconnect() {
        isDisconnected = false;
    }

    /** Closes the connections that are open now. */
    void cut() throws IOException {
        for (Socket caller : callers) {
            caller.close();
        }
    }

    private static void start(Runnable task) {
        Thread thread = new Thread(task, "slow-link");
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
