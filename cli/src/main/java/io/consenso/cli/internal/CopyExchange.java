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
import java.util.TreeMap;
import java.util.TreeSet;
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
    /** The last message is not acknowledged, so it is sent this many times. */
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
        channel = set + ".recover-2";
    }

    /** Returns the copies of all nodes. Throws {@link IllegalStateException} unless each has taken part in time. */
    public List<SurvivingCopy> exchange(List<SurvivingCopy> own, Duration timeout, Consumer<String> progress)
            throws InterruptedException {
        transport.subscribe(channel, this::onFrame);
        try {
            Map<PeerId, Message> all = awaitAll(own, timeout, progress);
            for (int round = 0; round < LAST_ROUNDS; round++) {
                sendAndWait(own, all);
            }
            return Stream.concat(own.stream(), all.values().stream().flatMap(message -> message.copies().stream()))
                    .toList();
        } finally {
            transport.unsubscribe(channel);
        }
    }

    /** Until all have confirmed this run, a command that was started again replaces what it has said before. */
    private Map<PeerId, Message> awaitAll(List<SurvivingCopy> own, Duration timeout, Consumer<String> progress)
            throws InterruptedException {
        long beganNanos = System.nanoTime();
        while (true) {
            Map<PeerId, Message> known = new TreeMap<>(received);
            Set<PeerId> awaited = new TreeSet<>(others);
            known.forEach((peer, message) -> {
                if (message.heard().equals(run)) {
                    awaited.remove(peer);
                }
            });
            if (awaited.isEmpty()) {
                return known;
            } else if (System.nanoTime() - beganNanos > TimeUnit.NANOSECONDS.convert(timeout)) {
                throw new IllegalStateException(
                        awaited + " have not taken part" + mismatch + ". Nothing has changed here."
                                + " Run the same release of the command on all surviving nodes at the same time, and check the"
                                + " addresses and TLS");
            }
            progress.accept("waiting for the same command on " + awaited + mismatch);
            sendAndWait(own, known);
        }
    }

    private void sendAndWait(List<SurvivingCopy> own, Map<PeerId, Message> known) throws InterruptedException {
        for (PeerId peer : others) {
            Message last = known.get(peer);
            Message message = new Message(options, run, last == null ? "" : last.run(), own);
            transport.send(channel, peer, Frame.of(Bytes.ofUtf8(JSON.toJson(message))));
        }
        Thread.sleep(RETRY_MILLIS);
    }

    private void onFrame(PeerId from, Bytes frame) {
        Message message = JSON.fromJson(frame.toUtf8(), Message.class);
        if (!options.equals(message.options())) {
            mismatch = "; " + from + " has " + message.options() + ", but this node has " + options;
        } else if (others.contains(from)) {
            received.put(from, message);
        }
    }
}
