// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.load;

import io.consenso.testkit.history.History;
import io.consenso.testkit.history.Operation;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.trial.internal.check.Deadlines;
import io.consenso.testkit.trial.internal.check.Retries;
import io.consenso.testkit.trial.internal.environment.Application;
import io.consenso.testkit.trial.internal.environment.Environment;
import io.consenso.testkit.trial.internal.load.Load.RequestPattern;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The clients of a run. */
public final class Clients {
    private final SimulatedCluster<?> cluster;
    private final History history;
    private final Load load;
    private final Deadlines deadlines;
    private final List<Client> clients = new ArrayList<>();
    private final Client reader;

    public Clients(
            SimulatedCluster<?> cluster,
            History history,
            Retries retries,
            Requests requests,
            Environment environment,
            Load load,
            Application application,
            Optional<RemoteClient> process) {
        this.cluster = cluster;
        this.history = history;
        this.load = load;
        deadlines = new Deadlines(cluster, environment.options().requestTimeout());
        Client.Sent sent = (peer, operation, answer) -> {
            if (!peer.equals(RemoteClient.ID)) {
                application.sent(peer, answer);
            }
            deadlines.sent(peer, operation, answer);
        };
        for (int number = 0; number < environment.clients(); number++) {
            Optional<RemoteClient> remote = number == 1 ? process : Optional.empty();
            clients.add(new Client(cluster, history, retries, requests, number, environment, load, remote, sent));
        }
        reader = new Client(
                cluster, history, retries, requests, clients.size(), environment, load, Optional.empty(), sent);
    }

    public void start() {
        clients.forEach(Client::start);
    }

    /** Starts a client that sends queries more often than the leader sends heartbeats. */
    public void startReader() {
        reader.start();
    }

    public void stopReader() {
        reader.stop();
    }

    /**
     * Stops the clients that may overload the group. A group under overload cannot answer in time.
     */
    public void endOverload() {
        clients.stream().filter(Client::mayOverload).forEach(Client::stop);
    }

    /** Pauses all clients, because waiting under load costs much time and shows little. */
    public void pause(Duration time) {
        clients.forEach(client -> client.pause(time));
    }

    /** Stops all clients. They still send requests on demand. */
    public void stop() {
        clients.forEach(Client::stop);
    }

    /** Returns the client that always waits for its answers. */
    public Client first() {
        return clients.getFirst();
    }

    /** Returns the client that is not on a member. Half of the runs have one. */
    public Optional<Client> remote() {
        return clients.stream().filter(Client::isRemote).findFirst();
    }

    /** Sends a request of each client to every replica. */
    @SuppressWarnings("FutureReturnValueIgnored") // the history has the outcome
    public void askEverywhere() {
        clients.forEach(client -> cluster.peersWithData().forEach(client::ask));
    }

    /**
     * Returns the number of requests that were sent without waiting for the previous answer, for each pattern.
     */
    public Map<String, Long> effects() {
        Map<String, Long> effects = new TreeMap<>();
        for (Operation operation : history.operations()) {
            if (operation.client() == 1 && remote().isPresent()) {
                effects.merge("remote requests " + operation.outcome().name().toLowerCase(Locale.ROOT), 1L, Long::sum);
            }
            RequestPattern pattern = load.pattern((int) operation.client());
            if (pattern != RequestPattern.CLOSED_LOOP) {
                effects.merge("requests of " + pattern.name().toLowerCase(Locale.ROOT), 1L, Long::sum);
            }
        }
        return effects;
    }

    /** Returns a request whose deadline has passed without an answer, if there is one. */
    public Optional<String> overdue() {
        return deadlines.overdue();
    }
}
