// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty;

import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.util.ArrayDeque;
import java.util.Queue;

/** A socket that can hold back its output, like a narrow link. It lies below TLS, so it also splits TLS records. */
final class SlowSocket extends Socket {
    private final Queue<Byte> held = new ArrayDeque<>();
    private boolean isHolding;

    void hold() {
        isHolding = true;
    }

    void release(int count) throws IOException {
        byte[] bytes = new byte[Math.min(count, held.size())];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = held.remove();
        }
        super.getOutputStream().write(bytes);
    }

    @Override
    public OutputStream getOutputStream() throws IOException {
        OutputStream out = super.getOutputStream();
        return new OutputStream() {
            @Override
            public void write(int value) throws IOException {
                write(new byte[] {(byte) value}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                if (isHolding) {
                    for (int i = 0; i < length; i++) {
                        held.add(bytes[offset + i]);
                    }
                } else {
                    out.write(bytes, offset, length);
                }
            }
        };
    }
}
