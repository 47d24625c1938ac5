// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv.internal.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;

/** A client that sends and returns the bytes of the protocol, one character for each. */
public final class RespClient implements Closeable {
    private final Socket socket = new Socket();
    private final InputStream in;

    public RespClient(int port) throws IOException {
        socket.setReceiveBufferSize(64 << 10);
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(60_000);
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        in = new BufferedInputStream(socket.getInputStream());
    }

    public static String request(String... words) {
        return request(List.of(words));
    }

    public static String request(List<String> words) {
        StringBuilder request = new StringBuilder("*" + words.size() + "\r\n");
        words.forEach(word -> request.append(bulk(word)));
        return request.toString();
    }

    public static String bulk(String value) {
        return "$" + value.length() + "\r\n" + value + "\r\n";
    }

    /** Sends the text on a new connection, closes the output and returns the whole answer. */
    public static String exchange(int port, String text) throws IOException {
        try (RespClient client = new RespClient(port)) {
            client.send(text).socket.shutdownOutput();
            return client.rest();
        }
    }

    public RespClient send(String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(ISO_8859_1));
        return this;
    }

    public String call(String... words) throws IOException {
        return send(request(words)).reply();
    }

    /** Returns the next line, such as the header of a list. */
    public String line() throws IOException {
        StringBuilder reply = new StringBuilder();
        for (int next = 0; next != '\n'; reply.append((char) next)) {
            next = in.read();
            if (next < 0) {
                throw new EOFException("closed after '" + reply + "'");
            }
        }
        return reply.toString();
    }

    /** Returns the next reply. */
    public String reply() throws IOException {
        StringBuilder reply = new StringBuilder(line());
        char kind = reply.charAt(0);
        int count = "$=*~%".indexOf(kind) < 0
                ? -1
                : Integer.parseInt(reply.substring(1).strip());
        if (kind == '$' || kind == '=') {
            return count < 0 ? reply.toString() : reply + new String(in.readNBytes(count + 2), ISO_8859_1);
        }
        for (int i = 0; i < (kind == '%' ? 2 * count : count); i++) {
            reply.append(reply());
        }
        return reply.toString();
    }

    /** Returns everything until the server closes the connection. */
    String rest() throws IOException {
        return new String(in.readAllBytes(), ISO_8859_1);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
