// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.flow;

import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelOption;
import io.netty.channel.WriteBufferWaterMark;
import java.util.Optional;

/** The flow control of a member for the connection of one client. Must run on the event loop. */
public final class ClientFlow {
    private static final int PIECE_BYTES = 32 << 10;
    private static final WriteBufferWaterMark WATER_MARK = new WriteBufferWaterMark(PIECE_BYTES, 4 * PIECE_BYTES);

    /** By name, because the classes of epoll may be missing. */
    private static final String UNSENT_OPTION = "io.netty.channel.epoll.EpollChannelOption#TCP_NOTSENT_LOWAT";

    private static final long UNSENT_BYTES_MAX = 128 << 10;
    private static final int SOCKET_BUFFER_BYTES = 512 << 10;

    private final SendQueue outbox;
    private final SendQuota quota;
    private final ClientGate gate;
    private final SlowClientDetector input;
    private final SlowClientDetector output;

    /** @param ofLoop the time for clients on the channel's event loop */
    public ClientFlow(Channel channel, Memory memory, FairScheduler ofLoop, SendQueue outbox, SendQuota quota) {
        this.outbox = outbox;
        this.quota = quota;
        FairScheduler.Share timeShare = ofLoop.newShare();
        gate = new ClientGate(channel, memory, quota, timeShare);
        input = new SlowClientDetector(memory.inputShortages());
        output = new SlowClientDetector(memory.outputShortages());
        outbox.serveClient(timeShare, PIECE_BYTES, gate::onWritten);
        channel.config().setWriteBufferWaterMark(WATER_MARK);
        if (!limitUnsentBytes(channel)) {
            channel.config().setOption(ChannelOption.SO_SNDBUF, SOCKET_BUFFER_BYTES);
        }
    }

    /** Otherwise the kernel holds megabytes for each client that does not read, and hides the progress of slow ones. */
    private static boolean limitUnsentBytes(Channel channel) {
        try {
            return ChannelOption.exists(UNSENT_OPTION)
                    && channel.config().setOption(ChannelOption.<Long>valueOf(UNSENT_OPTION), UNSENT_BYTES_MAX);
        } catch (ChannelException _) {
            return false;
        }
    }

    public ClientGate gate() {
        return gate;
    }

    /**
     * Called at each tick of the {@link Heartbeat}. Returns the reason if the connection must be closed.
     *
     * @param bytesInTls the bytes that have arrived, but cannot be decrypted yet
     */
    public Optional<String> tick(int bytesInTls) {
        gate.tick();
        if (input.isTooSlow(gate.heldBytes(), gate.readBytes() + bytesInTls)) {
            return Optional.of("it sends a frame of " + gate.heldBytes() + " bytes too slowly");
        } else if (output.isTooSlow(quota.heldBytes(), outbox.writtenBytes())) {
            return Optional.of("it reads too slowly, and " + quota.heldBytes() + " bytes wait for it");
        }
        return Optional.empty();
    }
}
