// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.forwarding.ForwardingTransport;
import io.consenso.spi.Frame;
import io.consenso.spi.Transport;
import java.io.IOException;
import java.io.UncheckedIOException;

/** Drops all frames while the node is cut off. The page of {@code kv up} switches it through standard input. */
final class SwitchedTransport extends ForwardingTransport {
    static final int CUT = '0';
    static final int CONNECTED = '1';

    private volatile boolean isCut;

    SwitchedTransport(Transport transport) {
        super(transport);
    }

    static Transport around(Transport transport) {
        SwitchedTransport switched = new SwitchedTransport(transport);
        Thread reader = new Thread(switched::followInput, "switch");
        reader.setDaemon(true);
        reader.start();
        return switched;
    }

    private void followInput() {
        try {
            for (int signal = System.in.read(); signal >= 0; signal = System.in.read()) {
                isCut = signal == CUT;
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void send(String group, PeerId to, Frame frame) {
        if (!isCut) {
            super.send(group, to, frame);
        }
    }

    @Override
    public void subscribe(String group, Transport.Receiver receiver) {
        super.subscribe(group, new Transport.Receiver() {
            @Override
            public void onFrame(PeerId from, Bytes frame) {
                if (!isCut) {
                    receiver.onFrame(from, frame);
                }
            }

            @Override
            public boolean offerFrame(PeerId client, Bytes frame) {
                return isCut || receiver.offerFrame(client, frame);
            }

            @Override
            public void onRefusal(PeerId peer, String reason, boolean isLasting) {
                receiver.onRefusal(peer, reason, isLasting);
            }

            @Override
            public void onConnect(PeerId peer) {
                receiver.onConnect(peer);
            }

            @Override
            public void onDisconnect(PeerId peer) {
                receiver.onDisconnect(peer);
            }
        });
    }
}
