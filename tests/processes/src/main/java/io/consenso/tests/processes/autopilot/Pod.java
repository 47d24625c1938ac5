// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.autopilot;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.consenso.examples.LocalProcess;
import io.consenso.tests.processes.cluster.ProcessCluster;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** One start of a node, at an IP address of its own. */
final class Pod extends LocalProcess {
    private static final Pattern LEADS = Pattern.compile(": LEADER in epoch (\\d+)");
    private static final int TIMEOUT_MILLIS = 5_000;

    private final InetSocketAddress peers;
    private final InetSocketAddress http;

    Pod(String id, List<String> command, Path log, InetSocketAddress peers, InetSocketAddress http) {
        super(id, command, log);
        this.peers = peers;
        this.http = http;
    }

    String ip() {
        return peers.getHostString();
    }

    boolean listens() {
        ProcessCluster.requireRunning(this);
        try (Socket socket = connect(peers)) {
            return socket.isConnected();
        } catch (IOException _) {
            return false;
        }
    }

    /** Returns the whole answer to {@code /ready}, or why there is none. */
    String readiness() {
        ProcessCluster.requireRunning(this);
        try (Socket socket = connect(http)) {
            socket.getOutputStream().write("GET /ready HTTP/1.0\r\n\r\n".getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        } catch (IOException e) {
            return e.toString();
        }
    }

    boolean isReady() {
        return readiness().startsWith("HTTP/1.1 200");
    }

    private static Socket connect(InetSocketAddress address) throws IOException {
        Socket socket = new Socket(Proxy.NO_PROXY);
        try {
            socket.connect(address, TIMEOUT_MILLIS);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            return socket;
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    /** Returns the last epoch in which the log shows this node as the leader, or 0. */
    long ledEpoch() throws IOException {
        return logLines().stream()
                .map(LEADS::matcher)
                .filter(Matcher::find)
                .mapToLong(line -> Long.parseLong(line.group(1)))
                .reduce(0, (_, later) -> later);
    }
}
