// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.spi.Transport.Receiver;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Records the frames, connects and disconnects that it receives. */
public final class Recorder implements Receiver {
    public final List<Bytes> frames = new CopyOnWriteArrayList<>();
    public final List<PeerId> connects = new CopyOnWriteArrayList<>();
    public final List<PeerId> disconnects = new CopyOnWriteArrayList<>();

    public Recorder() {}

    @Override
    public void onFrame(PeerId from, Bytes frame) {
        frames.add(frame);
    }

    @Override
    public void onConnect(PeerId peer) {
        connects.add(peer);
    }

    @Override
    public void onDisconnect(PeerId peer) {
        disconnects.add(peer);
    }

    public void awaitFrame(Bytes frame) {
        Await.sure(frame + " arrives", () -> frames.contains(frame));
    }
}
