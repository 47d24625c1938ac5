// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.playground.internal.run;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.testkit.trace.Trace;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Prints a line for each step and counts messages by name. It is thread-safe. */
public final class Journal {
    private final LongSupplier nanos;
    private final Consumer<String> printer;
    private final Function<Bytes, String> describe;
    private final Set<String> chatter;
    private final @Nullable Trace trace;
    private final Map<String, Long> sent = new TreeMap<>();

    private final Map<String, Long> sentBefore = new TreeMap<>();
    private final Set<PeerId> down = new HashSet<>();
    private boolean hasEnded;

    /** Creates a journal. If there is a trace, it also gets the notes. */
    Journal(LongSupplier nanos, Consumer<String> printer, Play<?> play, @Nullable Trace trace) {
        this.nanos = nanos;
        this.printer = printer;
        this.describe = play::describe;
        this.chatter = play.chatter();
        this.trace = trace;
    }

    /** Records that a message was sent. Returns whether it is counted. */
    synchronized boolean sent(PeerId from, PeerId to, Bytes frame) {
        String label = describe.apply(frame);
        String name = label.split(" ", 2)[0];
        if (chatter.contains(name)) {
            return false;
        }
        if (!hasEnded) {
            sent.merge(name, 1L, Long::sum);
        }
        print(from + " -> " + to + "  " + label);
        return true;
    }

    /** Records a step of the process. Notes of a crashed process are ignored. */
    public synchronized void note(PeerId peer, String text) {
        if (down.contains(peer)) {
            return;
        }
        print(peer + ": " + text);
        if (trace != null) {
            trace.note(peer, text);
        }
    }

    /** Records which leader the process knows, or that it knows none. */
    public synchronized void leader(PeerId peer, Optional<PeerId> leader, long epoch) {
        if (down.contains(peer)) {
            return;
        }
        String who = leader.map(PeerId::value).orElse("nobody");
        print(peer + ": " + (who.equals(peer.value()) ? "leads" : "follows " + who)
                + (leader.isPresent() ? ", epoch " + epoch : ""));
        if (trace != null) {
            trace.note(peer, leader.isEmpty() ? "no leader" : "leader " + who);
        }
    }

    /** Records a step as {@link #note} does, but omits it from the picture. */
    public synchronized void log(PeerId peer, String text) {
        if (!down.contains(peer)) {
            print(peer + ": " + text);
        }
    }

    /** Records a crash. The simulator adds it to the trace. */
    synchronized void crashes(PeerId peer) {
        log(peer, "crashes");
        down.add(peer);
        recount();
    }

    /** Records a restart. */
    synchronized void returns(PeerId peer) {
        down.remove(peer);
        log(peer, "is back");
    }

    /** Resets {@link #countOfLate} to zero. */
    public synchronized void recount() {
        sentBefore.clear();
        sentBefore.putAll(sent);
    }

    /** Returns how many messages with these names were sent. Without names, counts all messages. */
    public synchronized long count(String... names) {
        return sum(sent, names);
    }

    /** Returns how many of these messages were sent since the last crash or {@link #recount}. */
    public synchronized long countOfLate(String... names) {
        return sum(sent, names) - sum(sentBefore, names);
    }

    private static long sum(Map<String, Long> counts, String... names) {
        return counts.entrySet().stream()
                .filter(entry -> names.length == 0 || Arrays.asList(names).contains(entry.getKey()))
                .mapToLong(Map.Entry::getValue)
                .sum();
    }

    /** Returns the number of messages for each name. */
    synchronized Map<String, Long> counts() {
        return new TreeMap<>(sent);
    }

    /** Ignores all later events. */
    synchronized void end() {
        hasEnded = true;
    }

    private void print(String text) {
        if (!hasEnded) {
            printer.accept(String.format(Locale.ROOT, "%10.3f ms  %s", nanos.getAsLong() / 1e6, text));
        }
    }
}
