// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.availability;

import static io.consenso.tests.processes.cluster.Checks.require;

import io.consenso.ConsensusException;
import io.consenso.GroupCalls;
import io.consenso.testkit.history.Operation.Kind;
import io.consenso.tests.processes.cluster.ProcessCluster.Probe;
import io.consenso.tests.processes.load.Audit;
import io.consenso.tests.processes.load.Load;
import io.consenso.tests.processes.load.Timings;
import io.consenso.transport.netty.NettyOptions;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Clients that write and read, and the commands of {@link WriteLoad}. Each command returns its answer, or throws {@link
 * IllegalStateException}. One thread at a time.
 */
final class RunningLoad implements AutoCloseable {
    private static final Duration RETRY = Duration.ofMillis(100);
    private static final int READ_EVERY = 4;

    private final Settings settings;
    private final Audit audit;
    private final Load load;
    private final List<LoadTarget> clients = new ArrayList<>();

    /** The earlier histories, with what has survived of each. */
    private final Map<Round, List<Map<String, List<Long>>>> survivors = new LinkedHashMap<>();

    private Round round;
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
        audit = new Audit(1_000_000);
        round = new Round(settings.lists(), audit);
        load = new Load(this::poll, audit);
    }

    void start() throws IOException {
        for (int i = 0; i < settings.clients(); i++) {
            clients.add(open());
        }
        load.start(clients.size(), settings.pause(), number -> actor(number, clients.get(number)));
    }

    private Load.Actor actor(int number, LoadTarget target) {
        Round own = round;
        AtomicLong steps = new AtomicLong();
        return random -> own.step(
                number, target.groups(), steps.incrementAndGet() % READ_EVERY == 0 ? Kind.QUERY : Kind.COMMAND, random);
    }

    private LoadTarget open() throws IOException {
        return LoadTarget.open(settings.network(), settings.group(), settings.partitions());
    }

    private void poll(String what, Probe<Boolean, RuntimeException> condition) throws InterruptedException {
        long began = System.nanoTime();
        while (!condition.get()) {
            require(
                    System.nanoTime() - began < settings.timeout().toNanos(),
                    "after " + settings.timeout().toSeconds() + " s still waiting for " + what + "; last failure: "
                            + round.lastFailure());
            Thread.sleep(5);
        }
    }

    String await() throws InterruptedException {
        long began = System.nanoTime();
        return "ms=" + millis(load.awaitNewWriteNanos() - began);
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
        Timings writes = audit.timings().writes().between(eventNanos, now);
        long ofOneClient = IntStream.range(0, settings.clients())
                .mapToLong(one -> writes.where(write -> write.client() == one).longestPauseNanos(eventNanos, now))
                .max()
                .orElseThrow();
        return "longest_ms=" + millis(writes.longestPauseNanos(eventNanos, now))
                + " client_ms=" + millis(ofOneClient) + " writes=" + writes.count()
                + " event=" + name;
    }

    String since(long epochMillis) throws InterruptedException {
        long agoMillis = System.currentTimeMillis() - epochMillis;
        require(agoMillis >= 0 && agoMillis < TimeUnit.DAYS.toMillis(1), "the instant must be within the last day");
        long fromNanos = System.nanoTime() - TimeUnit.MILLISECONDS.toNanos(agoMillis);
        Supplier<OptionalLong> first = () ->
                audit.timings().writes().between(fromNanos, Long.MAX_VALUE).firstNanos();
        if (first.get().isEmpty()) {
            await();
        }
        return "ms=" + millis(first.get().orElseThrow() - fromNanos);
    }

    String members(long count) throws InterruptedException {
        long began = System.nanoTime();
        await();
        Set<Long> writes = audit.acknowledged();
        long index = clients.stream().mapToLong(LoadTarget::index).max().orElseThrow();
        retry(() -> {
            clients.getFirst().requireMembers(count, index);
            return count;
        });
        round.replicated(writes);
        return "ms=" + millis(System.nanoTime() - began);
    }

    /** The running clients stay with their history. Only a new one would use a second group. */
    String lost(long seconds) throws IOException, InterruptedException {
        round.loseMajority();
        Load.Clients fresh;
        try (LoadTarget target = open()) {
            fresh = load.start(1, settings.pause(), _ -> actor(settings.clients(), target));
            TimeUnit.SECONDS.sleep(seconds);
            fresh.requestStop();
        }
        fresh.awaitStopped();
        load.requireNoFailure();
        return "";
    }

    String recovered() throws IOException, InterruptedException {
        require(round.isLost(), "the majority was not declared lost");
        load.requestStop();
        clients.forEach(LoadTarget::close);
        clients.clear();
        Round old = round;
        try (LoadTarget reader = open()) {
            load.stop();
            List<Map<String, List<Long>>> content = retry(() -> old.read(reader.groups()));
            survivors.put(old, content);
            int missing = old.check(content);
            return "kept=" + (old.acknowledgedCount() - missing) + " missing=" + missing;
        } finally {
            round = new Round(settings.lists(), audit);
            start();
        }
    }

    /** Stops the clients, reads everything, and checks it. */
    String finish() throws InterruptedException {
        require(!round.isLost(), "the majority is still lost, so the writes cannot be checked");
        await();
        load.stop();
        List<GroupCalls> reader = clients.getFirst().groups();
        round.check(retry(() -> round.read(reader)));
        for (Map.Entry<Round, List<Map<String, List<Long>>>> old : survivors.entrySet()) {
            require(
                    retry(() -> old.getKey().read(reader)).equals(old.getValue()),
                    "what has survived a recovery has changed since");
        }
        return "linearizable: " + audit.acknowledgedCount() + " acknowledged writes, " + survivors.size()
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
        load.close();
        clients.forEach(LoadTarget::close);
    }
}
