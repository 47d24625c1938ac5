// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.dns;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** A DNS server on loopback that answers queries for addresses and services (RFC 1035, section 4). */
public final class FakeNameServer implements AutoCloseable {
    private static final int HEADER_BYTES = 12;
    private static final short TYPE_A = 1;
    private static final short TYPE_CNAME = 5;
    private static final short TYPE_AAAA = 28;
    private static final short TYPE_SRV = 33;
    private static final int TRUNCATED = 0x0200;
    private static final int ANSWER_FLAGS = 0x8180;
    private static final int SERVER_FAILURE = 2;
    private static final int NO_SUCH_NAME = 3;

    /** The IP addresses of each name. */
    final Map<String, List<String>> names = new ConcurrentHashMap<>();

    /** The SRV records of each name, as {@code host:port}. */
    public final Map<String, List<String>> services = new ConcurrentHashMap<>();

    /** Whether an answer over UDP has only the first SRV record. */
    public volatile boolean truncatesUdp;

    public volatile boolean answersTcp = true;

    /** Names whose answers begin with a CNAME record. */
    public final Set<String> aliases = ConcurrentHashMap.newKeySet();

    /** Names for which the server reports a failure. */
    public final Set<String> failing = ConcurrentHashMap.newKeySet();

    /** The names in the queries for IPv4 addresses. */
    final List<String> asked = new CopyOnWriteArrayList<>();

    private final ServerSocket listener = new ServerSocket(0, 8, InetAddress.getByAddress(new byte[] {127, 0, 0, 1}));
    private final DatagramSocket socket = new DatagramSocket(listener.getLocalSocketAddress());

    public FakeNameServer() throws IOException {
        for (Runnable task : List.<Runnable>of(this::serve, this::serveTcp)) {
            Thread thread = new Thread(task, "name-server");
            thread.setDaemon(true);
            thread.start();
        }
    }

    public int port() {
        return socket.getLocalPort();
    }

    private void serve() {
        try {
            while (true) {
                DatagramPacket query = new DatagramPacket(new byte[512], 512);
                socket.receive(query);
                ByteBuffer answer = answer(ByteBuffer.wrap(query.getData()), truncatesUdp);
                socket.send(new DatagramPacket(answer.array(), answer.position(), query.getSocketAddress()));
            }
        } catch (IOException _) {
            // The server is closed.
        }
    }

    private void serveTcp() {
        while (!listener.isClosed()) {
            try (Socket client = listener.accept()) {
                DataInputStream in = new DataInputStream(client.getInputStream());
                ByteBuffer query = ByteBuffer.allocate(512).put(in.readNBytes(in.readUnsignedShort()));
                ByteBuffer answer = answer(query, false);
                if (answersTcp) {
                    DataOutputStream out = new DataOutputStream(client.getOutputStream());
                    out.writeShort(answer.position());
                    out.write(answer.array(), answer.arrayOffset(), answer.position());
                }
            } catch (IOException _) {
                // The client has left, or the server is closed.
            }
        }
    }

    /** Turns the query into its answer. */
    ByteBuffer answer(ByteBuffer message, boolean truncates) throws IOException {
        String name = readName(message.position(HEADER_BYTES));
        short type = message.getShort();
        short recordClass = message.getShort();
        if (type == TYPE_A) {
            asked.add(name);
        }
        int count = 0;
        int owner = HEADER_BYTES;
        if (aliases.contains(name)) {
            byte[] target = {1, 'x', 0};
            putRecord(message, owner, TYPE_CNAME, recordClass, target);
            owner = message.position() - target.length;
            count++;
        }
        for (String text : names.getOrDefault(name, List.of())) {
            if (type == (text.contains(":") ? TYPE_AAAA : TYPE_A)) {
                putRecord(
                        message,
                        owner,
                        type,
                        recordClass,
                        InetAddress.getByName(text).getAddress());
                count++;
            }
        }
        List<String> targets = type == TYPE_SRV ? services.getOrDefault(name, List.of()) : List.of();
        for (String target : truncates ? targets.subList(0, 1) : targets) {
            putRecord(message, owner, type, recordClass, service(target));
            count++;
        }
        boolean isKnown = names.containsKey(name) || services.containsKey(name);
        int code = failing.contains(name) ? SERVER_FAILURE : isKnown ? 0 : NO_SUCH_NAME;
        return message.putShort(2, (short) (ANSWER_FLAGS | code | (truncates ? TRUNCATED : 0)))
                .putShort(6, (short) count);
    }

    private static byte[] service(String target) {
        String[] parts = target.split(":", 2);
        ByteBuffer data = ByteBuffer.allocate(parts[0].length() + 8).putInt(0).putShort(Short.parseShort(parts[1]));
        for (String label : parts[0].split("\\.", -1)) {
            data.put((byte) label.length()).put(label.getBytes(StandardCharsets.US_ASCII));
        }
        return data.array();
    }

    private static void putRecord(ByteBuffer message, int ownerAt, short type, short recordClass, byte[] data) {
        int secondsToLive = 30;
        message.putShort((short) (0xC000 | ownerAt)).putShort(type).putShort(recordClass);
        message.putInt(secondsToLive).putShort((short) data.length).put(data);
    }

    private static String readName(ByteBuffer message) {
        List<String> labels = new ArrayList<>();
        for (int length = message.get(); length > 0; length = message.get()) {
            byte[] label = new byte[length];
            message.get(label);
            labels.add(new String(label, StandardCharsets.US_ASCII));
        }
        return String.join(".", labels);
    }

    @Override
    public void close() throws IOException {
        socket.close();
        listener.close();
    }
}
