// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.availability;

import static io.consenso.tests.processes.cluster.Checks.require;

import io.consenso.ConsensusException;
import io.consenso.GroupCalls;
import io.consenso.transport.netty.NettyOptions;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * Clients that write and read, and the commands of {@link WriteLoad}. Each command returns its answer, or throws {@link
 * IllegalStateException}. One thread at a time.
 */
final class RunningLoad implements AutoCloseable {
    private static final Duration RETRY = Duration.ofMillis(100);

    private final Settings settings;
    private final Acknowledgements acknowledgements = new Acknowledgements();
    private final List<LoadClient> clients = new ArrayList<>();

    /** The earlier histories, with what has survived of each. */
    private final Map<Rounds, List<Map<String, List<Long>>>> survivors = new LinkedHashMap<>();

    private Rounds round;
    private String event = "";
    private long eventNanos;

    /**
     * @param partitions 0 for one group
     * @param timeout how long a command waits for the group
     */
    record Settings(
            NettyOptions network,
            String group,
            int partitions,
            Lists lists,
            int clients,
            Duration pause,
            Duration timeout) {}

    private interface Attempt<T> {
        T get() throws ExecutionException, InterruptedException;
    }

    RunningLoad(Settings settings) {
        this.settings = settings;
        round = newRound();
    }

    private Rounds newRound() {
        return new Rounds(Math.max(1, settings.partitions()), settings.lists(), acknowledgements);
    }

    void start() throws IOException {
        for (int i = 0; i < settings.clients(); i++) {
            LoadClient client = open();
            clients.add(client);
            client.start(i, round, settings.pause());
        }
    }

    private LoadClient open() throws IOException {
        return new LoadClient(settings.network(), settings.group(), settings.partitions());
    }

    String await() throws InterruptedException {
        long began = System.nanoTime();
        boolean isWritten = acknowledgements.await(began, settings.timeout());
        round.requireNoWrongAnswer();
        require(
                isWritten,
                "no write for " + settings.timeout().toSeconds() + " s; last failure: " + round.lastFailure());
        return "ms=" + millis(System.nanoTime() - began);
    }

    String begin(String name) {
        require(!name.isEmpty(), "an event needs a name");
        require(event.isEmpty(), "the event '" + event + "' has not ended");
        event = name;
        eventNanos = System.nanoTime();
        return "";
    }

    String end() throws InterruptedException {
        String name = event;
        require(!name.isEmpty(), "no event has begun");
        event = "";
        if (!round.isLost()) {
            await();
        }
        long now = System.nanoTime();
        long ofOneClient = IntStream.range(0, settings.clients())
                .mapToLong(one -> acknowledgements.longestPauseNanos(eventNanos, now, client -> client == one))
                .max()
                .orElseThrow();
        return "longest_ms=" + millis(acknowledgements.longestPauseNanos(eventNanos, now, client -> true))
                + " client_ms=" + millis(ofOneClient) + " writes=" + acknowledgements.count(eventNanos, now)
                + " event=" + name;
    }

    String since(long epochMillis) throws InterruptedException {
        long agoMillis = System.currentTimeMillis() - epochMillis;
        require(agoMillis >= 0 && agoMillis < TimeUnit.DAYS.toMillis(1), "the instant must be within the last day");
        long fromNanos = System.nanoTime() - TimeUnit.MILLISECONDS.toNanos(agoMillis);
        if (acknowledgements.firstSince(fromNanos).isEmpty()) {
            await();
        }
        return "ms=" + millis(acknowledgements.firstSince(fromNanos).orElseThrow() - fromNanos);
    }

    String members(long count) throws InterruptedException {
        long began = System.nanoTime();
        await();
        List<Set<Long>> writes = round.acknowledged();
        long index =
                clients.stream().mapToLong(each -> each.target().index()).max().orElseThrow();
        retry(() -> {
            clients.get(0).target().requireMembers(count, index);
            return count;
        });
        round.replicated(writes);
        return "ms=" + millis(System.nanoTime() - began);
    }

    /** The running clients stay with their history. Only a new one would use a second group. */
    String lost(long seconds) throws IOException, InterruptedException {
        round.loseMajority();
        LoadClient fresh = open();
        try (fresh) {
            fresh.start(settings.clients(), round, settings.pause());
            TimeUnit.SECONDS.sleep(seconds);
        }
        fresh.awaitStopped();
        round.requireNoWrongAnswer();
        return "";
    }

    String recovered() throws IOException, InterruptedException {
        require(round.isLost(), "the majority was not declared lost");
        close();
        for (LoadClient client : clients) {
            client.awaitStopped();
        }
        clients.clear();
        Rounds old = round;
        try (LoadClient reader = open()) {
            List<Map<String, List<Long>>> content =
                    retry(() -> old.read(reader.target().groups()));
            survivors.put(old, content);
            int missing = old.check(content);
            int acknowledged = old.acknowledged().stream().mapToInt(Set::size).sum();
            return "kept=" + (acknowledged - missing) + " missing=" + missing;
        } finally {
            round = newRound();
            start();
        }
    }

    /** Stops the clients, reads everything, and checks it. */
    String finish() throws InterruptedException {
        require(!round.isLost(), "the majority is still lost, so the writes cannot be checked");
        await();
        clients.forEach(LoadClient::stop);
        for (LoadClient client : clients) {
            client.awaitStopped();
        }
        List<GroupCalls> reader = clients.get(0).target().groups();
        round.check(retry(() -> round.read(reader)));
        for (Map.Entry<Rounds, List<Map<String, List<Long>>>> old : survivors.entrySet()) {
            require(
                    retry(() -> old.getKey().read(reader)).equals(old.getValue()),
                    "what has survived a recovery has changed since");
        }
        return "linearizable: " + acknowledgements.count() + " acknowledged writes, " + survivors.size()
                + " recoveries";
    }

    private <T> T retry(Attempt<T> attempt) throws InterruptedException {
        long began = System.nanoTime();
        while (true) {
            try {
                return attempt.get();
            } catch (ExecutionException e) {
                if (e.getCause() instanceof ConsensusException.Rejected
                        || System.nanoTime() - began > settings.timeout().toNanos()) {
                    throw new IllegalStateException(e.getMessage(), e);
                }
            }
            Thread.sleep(RETRY.toMillis());
        }
    }

    private static long millis(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(nanos);
    }

    @Override
    public void close() {
        clients.forEach(LoadClient::close);
    }
}
