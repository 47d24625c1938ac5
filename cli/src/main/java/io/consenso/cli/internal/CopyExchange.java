// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli.internal;

import com.google.gson.Gson;
import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.spi.Frame;
import io.consenso.spi.Transport;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Lets the commands that recover partitions on several nodes tell each other their copies. All hold their directories
 * meanwhile, so no node decides on outdated facts, as it could with a file that the operator carries around.
 */
public final class CopyExchange {
    private static final Gson JSON = new Gson();
    private static final long RETRY_MILLIS = 200;
    /** Nobody confirms the last confirmation, so it is sent this many times. */
    private static final int LAST_ROUNDS = 5;

    private final Transport transport;
    private final String channel;
    private final Set<PeerId> others;
    private final String options;
    private final String run = UUID.randomUUID().toString();
    private final Map<PeerId, Message> received = new ConcurrentHashMap<>();
    private volatile String mismatch = "";

    /** @param heard the run of the receiver whose copies the sender has, or empty */
    record Message(String options, String run, String heard, List<SurvivingCopy> copies) {}

    /** Prepares an exchange with the nodes that were given the same options. */
    public CopyExchange(Transport transport, String set, Set<PeerId> others, String options) {
        this.transport = transport;
        this.others = others;
        this.options = options;
        // A build that would plan differently must use another number.
        channel = set + ".recover-1";
    }

    /** Returns the copies of all nodes. Throws {@link IllegalStateException} unless each has taken part in time. */
    public List<SurvivingCopy> exchange(List<SurvivingCopy> own, Duration timeout, Consumer<String> progress)
            throws InterruptedException {
        long beganNanos = System.nanoTime();
        transport.subscribe(channel, this::onFrame);
        try {
            int rounds = others.isEmpty() ? 0 : LAST_ROUNDS;
            while (rounds > 0) {
                List<PeerId> awaited =
                        others.stream().filter(peer -> !hasConfirmed(peer)).toList();
                if (awaited.isEmpty()) {
                    rounds--;
                } else if (System.nanoTime() - beganNanos > TimeUnit.NANOSECONDS.convert(timeout)) {
                    throw new IllegalStateException(
                            awaited + " have not taken part" + mismatch + ". Nothing has changed here."
                                    + " Run the command on all surviving nodes at the same time, and check the addresses and TLS");
                } else {
                    progress.accept("waiting for the same command on " + awaited + mismatch);
                }
                others.forEach(peer -> send(peer, own));
                Thread.sleep(RETRY_MILLIS);
            }
        } finally {
            transport.unsubscribe(channel);
        }
        return Stream.concat(own.stream(), received.values().stream().flatMap(message -> message.copies().stream()))
                .toList();
    }

    private boolean hasConfirmed(PeerId peer) {
        Message last = received.get(peer);
        return last != null && last.heard().equals(run);
    }

    private void send(PeerId peer, List<SurvivingCopy> own) {
        Message last = received.get(peer);
        Message message = new Message(options, run, last == null ? "" : last.run(), own);
        transport.send(channel, peer, Frame.of(Bytes.ofUtf8(JSON.toJson(message))));
    }

    private void onFrame(PeerId from, Bytes frame) {
        Message message = JSON.fromJson(frame.toUtf8(), Message.class);
        if (!options.equals(message.options())) {
            mismatch = "; " + from + " has " + message.options() + ", but this node has " + options;
        } else if (others.contains(from) && !hasConfirmed(from)) {
            received.put(from, message);
        }
    }
}
