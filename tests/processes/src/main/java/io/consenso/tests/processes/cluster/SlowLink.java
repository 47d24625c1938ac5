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
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Forwards local TCP connections with a limited rate in each direction. */
final class SlowLink implements AutoCloseable {
    /** The buffer is small, so that a heartbeat waits only for little data. */
    private static final int BUFFER_BYTES = 16 << 10;

    private final ServerSocket listener = new ServerSocket();
    private final int target;
    private final long bytesPerSecond;
    private final Set<Socket> callers = ConcurrentHashMap.newKeySet();
    private volatile boolean isDisconnected;

    /** Creates a link to a port of this machine. */
    SlowLink(int target, long bytesPerSecond) throws IOException {
        this.target = target;
        this.bytesPerSecond = bytesPerSecond;
        listener.setReceiveBufferSize(BUFFER_BYTES);
        listener.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        start(this::accept);
    }

    int port() {
        return listener.getLocalPort();
    }

    private void accept() {
        while (!listener.isClosed()) {
            try {
                Socket caller = listener.accept();
                start(() -> forward(caller));
            } catch (IOException e) {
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
            called.setReceiveBufferSize(BUFFER_BYTES);
            // Without this option, small messages wait about 40 ms for an acknowledgement.
            called.setTcpNoDelay(true);
            caller.setTcpNoDelay(true);
            called.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), target));
            start(() -> copy(called, caller));
            copy(caller, called);
        } catch (IOException e) {
            // The target is down. The caller's connection is closed.
        } finally {
            callers.remove(caller);
        }
    }

    /** Copies data until one side closes its connection, then closes both. */
    private void copy(Socket from, Socket to) {
        try (from;
                to;
                InputStream in = from.getInputStream();
                OutputStream out = to.getOutputStream()) {
            byte[] buffer = new byte[BUFFER_BYTES];
            for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(count) / bytesPerSecond);
                out.write(buffer, 0, count);
            }
        } catch (IOException e) {
            // One side closed its connection.
        }
    }

    /** Closes all connections, and also new ones until {@link #reconnect} is called. */
    void disconnect() throws IOException {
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
