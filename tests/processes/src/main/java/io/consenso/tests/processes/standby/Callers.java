// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.standby;

import io.consenso.TypedGroup;
import io.consenso.client.Admin;
import io.consenso.client.Client;
import io.consenso.client.ClientOptions;
import io.consenso.examples.ledger.Ledger;
import io.consenso.examples.ledger.Ledger.Answer;
import io.consenso.examples.ledger.Ledger.Booking;
import io.consenso.examples.ledger.Ledger.Lookup;
import io.consenso.examples.ledger.Ledger.Open;
import io.consenso.examples.ledger.Ledger.Request;
import io.consenso.examples.ledger.Ledger.Statement;
import io.consenso.examples.ledger.Ledger.Transfer;
import io.consenso.examples.ledger.LedgerCommand;
import io.consenso.testkit.history.Operation.Kind;
import io.consenso.tests.processes.cluster.Checks;
import io.consenso.tests.processes.load.Timings;
import io.consenso.tests.processes.load.Timings.Timing;
import io.consenso.transport.netty.NettyTransport;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;

/** A client in one site. It sends transfers at a fixed rate without waiting for answers, each with a note of its own. */
public final class Callers implements AutoCloseable {
    private static final String FROM = "ann";
    private static final String TO = "bob";

    private final Sites sites;
    private final String name;
    private final NettyTransport transport;
    private final Client client;
    private final TypedGroup<Request, Lookup, Answer, Booking> ledger;
    private final ScheduledExecutorService sender = Executors.newSingleThreadScheduledExecutor();
    private final Queue<Timing> acknowledged = new ConcurrentLinkedQueue<>();
    private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
    private final AtomicInteger sent = new AtomicInteger();

    /** @param name begins the notes, so it must differ from that of other callers */
    public Callers(Sites sites, Site site, String name) throws IOException {
        this.sites = sites;
        this.name = name;
        transport = sites.client(site);
        client = Client.open(
                transport, LedgerCommand.GROUP, ClientOptions.defaults().withRequestTimeout(Duration.ofSeconds(60)));
        ledger = client.typed(Ledger.SCHEMA);
    }

    public Admin admin() {
        return client.admin();
    }

    public void openAccounts() throws ExecutionException, InterruptedException {
        ledger.propose(new Open(FROM, 0)).get();
        ledger.propose(new Open(TO, 0)).get();
    }

    @SuppressWarnings("FutureReturnValueIgnored") // it ends with the sender
    public void start(int perSecond) {
        sender.scheduleAtFixedRate(this::send, 0, 1_000_000_000 / perSecond, TimeUnit.NANOSECONDS);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // both outcomes are recorded
    private void send() {
        String note = name + "-" + sent.incrementAndGet();
        long began = System.nanoTime();
        ledger.propose(new Transfer(FROM, TO, 0, note)).whenComplete((_, failure) -> {
            if (failure == null) {
                acknowledged.add(new Timing(0, note, Kind.COMMAND, began, System.nanoTime()));
            } else {
                failures.add(failure);
            }
        });
    }

    /** Waits for this number of further acknowledgements. */
    public void awaitMore(int count) throws InterruptedException {
        int goal = acknowledged.size() + count;
        sites.await(count + " more transfers of " + name, () -> acknowledged.size() >= goal);
    }

    /** Stops sending, and waits for the outcome of each transfer. */
    public void finish() throws InterruptedException {
        sender.shutdown();
        sites.await(
                "the outcomes of " + name,
                () -> sender.isTerminated() && acknowledged.size() + failures.size() == sent.get());
    }

    public List<Throwable> failures() {
        return List.copyOf(failures);
    }

    /** Returns the acknowledged transfers, with their notes as keys. */
    public Timings timings() {
        return new Timings(List.copyOf(acknowledged));
    }

    /** Returns the notes of the acknowledged transfers that are not among these. */
    public Set<String> missingIn(Set<String> notes) {
        return acknowledged.stream()
                .map(Timing::key)
                .filter(note -> !notes.contains(note))
                .collect(Collectors.toSet());
    }

    /** Returns the notes of all transfers in the ledger. Requires that none was booked twice. */
    public Set<String> booked() throws ExecutionException, InterruptedException {
        Set<String> notes = new HashSet<>();
        long before = Long.MAX_VALUE;
        List<Booking> page;
        do {
            page = ledger.query(new Statement(TO, before, 1_000)).get().bookings();
            for (Booking booking : page) {
                Checks.require(notes.add(booking.transfer().note()), booking + " was booked twice");
                before = booking.number();
            }
        } while (!page.isEmpty());
        return notes;
    }

    @Override
    public void close() {
        sender.shutdownNow();
        try (transport) {
            client.close();
        }
    }
}
