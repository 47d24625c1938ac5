// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.dns;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * One query for SRV records (RFC 1035, section 4, and RFC 2782). It does not use JNDI, which returns a truncated answer
 * as if it were complete when the server does not answer over TCP. Netty's resolver reports a failure of the server
 * as an unknown name, and its codec needs another jar; see {@link SystemResolver}.
 */
public final class SrvQuery {
    private static final Pattern NAME = Pattern.compile("(?=.{1,253}$)([\\w-]{1,63}\\.)*[\\w-]{1,63}\\.?");
    private static final SecureRandom IDS = new SecureRandom();
    private static final int HEADER_BYTES = 12;
    private static final int DATAGRAM_BYTES_MAX = 4_096;
    private static final int NAME_PARTS_MAX = 255;
    private static final int POINTER = 0xC0;
    private static final short TYPE_SRV = 33;
    private static final short CLASS_INTERNET = 1;
    private static final int IS_ANSWER = 0x8000;
    private static final int IS_TRUNCATED = 0x0200;
    private static final int WANTS_RECURSION = 0x0100;
    private static final int CODE = 0x000F;
    private static final int NO_SUCH_NAME = 3;

    private final String name;
    private final short id = (short) IDS.nextInt();

    public SrvQuery(String name) {
        this.name = name.replaceFirst("\\.$", "").toLowerCase(Locale.ROOT);
    }

    public static boolean isName(String text) {
        return NAME.matcher(text).matches();
    }

    /** Returns all targets, or none if the name has no such record. Fails if the answer may be incomplete. */
    public List<InetSocketAddress> ask(InetSocketAddress server, Duration timeout) throws IOException {
        int millis = Math.toIntExact(timeout.toMillis());
        ByteBuffer answer = overUdp(server, millis);
        if (answer.limit() >= HEADER_BYTES && (answer.getShort(2) & IS_TRUNCATED) != 0) {
            try {
                answer = overTcp(server, millis);
            } catch (IOException e) {
                throw new IOException("the answer is truncated, and TCP fails: " + e, e);
            }
        }
        return targets(answer);
    }

    byte[] encode() {
        ByteBuffer query = ByteBuffer.allocate(HEADER_BYTES + name.length() + 6);
        query.putShort(id).putShort((short) WANTS_RECURSION).putShort((short) 1).position(HEADER_BYTES);
        for (String label : name.split("\\.", -1)) {
            query.put((byte) label.length()).put(label.getBytes(ISO_8859_1));
        }
        return query.put((byte) 0).putShort(TYPE_SRV).putShort(CLASS_INTERNET).array();
    }

    private ByteBuffer overUdp(InetSocketAddress server, int timeoutMillis) throws IOException {
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.connect(server);
            socket.setSoTimeout(timeoutMillis);
            byte[] query = encode();
            socket.send(new DatagramPacket(query, query.length));
            DatagramPacket answer = new DatagramPacket(new byte[DATAGRAM_BYTES_MAX], DATAGRAM_BYTES_MAX);
            socket.receive(answer);
            return ByteBuffer.wrap(answer.getData(), 0, answer.getLength());
        }
    }

    private ByteBuffer overTcp(InetSocketAddress server, int timeoutMillis) throws IOException {
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
            socket.connect(server, timeoutMillis);
            socket.setSoTimeout(timeoutMillis);
            byte[] query = encode();
            ByteBuffer framed = ByteBuffer.allocate(Short.BYTES + query.length);
            socket.getOutputStream()
                    .write(framed.putShort((short) query.length).put(query).array());
            DataInputStream in = new DataInputStream(socket.getInputStream());
            byte[] answer = new byte[in.readUnsignedShort()];
            in.readFully(answer);
            return ByteBuffer.wrap(answer);
        }
    }

    List<InetSocketAddress> targets(ByteBuffer answer) throws IOException {
        try {
            List<InetSocketAddress> targets = new ArrayList<>();
            for (int left = readHeader(answer); left > 0; left--) {
                // After an alias, the records have another name.
                readName(answer);
                short type = answer.getShort();
                answer.position(answer.position() + Short.BYTES + Integer.BYTES);
                int end = answer.getChar() + answer.position();
                if (type == TYPE_SRV) {
                    int port =
                            answer.position(answer.position() + 2 * Short.BYTES).getChar();
                    targets.add(InetSocketAddress.createUnresolved(readName(answer), port));
                }
                answer.position(end);
            }
            return targets;
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            throw new IOException("the answer is incomplete or invalid", e);
        }
    }

    /** Returns the number of records that follow. */
    private int readHeader(ByteBuffer answer) throws IOException {
        short answeredId = answer.getShort();
        int flags = answer.getChar();
        int questions = answer.getChar();
        int records = answer.getChar();
        int code = flags & CODE;
        if (code != 0 && code != NO_SUCH_NAME) {
            throw new IOException("the server fails with code " + code);
        } else if ((flags & IS_TRUNCATED) != 0) {
            throw new IOException("the answer is truncated");
        } else if (answeredId != id
                || (flags & IS_ANSWER) == 0
                || questions != 1
                || !readName(answer.position(HEADER_BYTES)).equals(name)
                || answer.getShort() != TYPE_SRV
                || answer.getShort() != CLASS_INTERNET) {
            throw new IOException("the answer belongs to another question");
        }
        return code == 0 ? records : 0;
    }

    private static String readName(ByteBuffer message) throws IOException {
        List<String> labels = new ArrayList<>();
        ByteBuffer at = message;
        for (int parts = 0; parts < NAME_PARTS_MAX; parts++) {
            int length = Byte.toUnsignedInt(at.get());
            if (length == 0) {
                return String.join(".", labels).toLowerCase(Locale.ROOT);
            } else if (length >= POINTER) {
                int offset = ((length - POINTER) << 8) | Byte.toUnsignedInt(at.get());
                at = message.duplicate().position(offset);
            } else {
                byte[] label = new byte[length];
                at.get(label);
                labels.add(new String(label, ISO_8859_1));
            }
        }
        throw new IOException("a name in the answer has no end");
    }
}
