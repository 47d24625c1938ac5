// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.jobs;

import static io.consenso.tests.processes.cluster.Checks.require;

import io.consenso.tests.processes.load.Audit;
import io.consenso.tests.processes.load.Audit.Applied;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Records how jobs were claimed, ended and delivered, and compares that with the last state. Thread-safe. */
final class JobOutcomes {
    static final String KEY = "jobs";

    private final Audit audit;
    private final Set<String> claims = new HashSet<>();
    private final Map<Long, SeenJob> ended = new HashMap<>();
    private final Map<Long, Delivery> deliveries = new HashMap<>();
    private final List<String> violations = new ArrayList<>();
    private int repeatedDeliveries;

    private record Delivery(String position, SeenJob job) {}

    /** @param audit has a write for each job, whose token is the payload and whose reply is the id */
    JobOutcomes(Audit audit) {
        this.audit = audit;
    }

    synchronized void claimed(SeenJob job) {
        note(claims.add(job.id() + "/" + job.attempt()), "two workers got " + job);
    }

    /** Records an acknowledged completion or cancellation, as its sender expects the job to be. */
    synchronized void ended(SeenJob job) {
        SeenJob before = ended.put(job.id(), job);
        note(before == null, "completed twice: " + before + " and " + job);
    }

    /** The outbox may repeat an event, but a job has only one event of its completion. */
    synchronized void delivered(String position, SeenJob job) {
        Delivery delivery = new Delivery(position, job);
        Delivery before = deliveries.put(job.id(), delivery);
        note(before == null || before.equals(delivery), "two events for one job: " + before + " and " + delivery);
        repeatedDeliveries += before == null ? 0 : 1;
    }

    private void note(boolean holds, String otherwise) {
        if (!holds) {
            violations.add(otherwise);
        }
    }

    synchronized int endedJobs() {
        return ended.size();
    }

    synchronized int openJobs() {
        return audit.acknowledgedCount() - ended.size();
    }

    synchronized List<SeenJob> undelivered() {
        return ended.values().stream()
                .filter(job -> job.state().equals("DONE") && !deliveries.containsKey(job.id()))
                .toList();
    }

    synchronized void requireNoViolation() {
        require(violations.isEmpty(), violations.toString());
    }

    /** Requires that these are exactly the acknowledged jobs, with their acknowledged and delivered outcomes. */
    synchronized void requireExactly(List<SeenJob> stored) {
        requireNoViolation();
        audit.requireEachOnce(stored.stream()
                .map(job -> new Applied(KEY, Long.parseLong(job.payload()), Long.toString(job.id())))
                .toList());
        for (SeenJob job : stored) {
            require(job.equals(ended.get(job.id())), job + " was acknowledged as " + ended.get(job.id()));
            Delivery delivery = deliveries.get(job.id());
            boolean isRight =
                    job.state().equals("DONE") ? delivery != null && delivery.job.equals(job) : delivery == null;
            require(isRight, "the outbox has delivered " + job + " as " + delivery);
        }
    }

    synchronized String summary() {
        return audit.acknowledgedCount() + " jobs, " + claims.size() + " claims, " + deliveries.size()
                + " deliveries and " + repeatedDeliveries + " repeated ones";
    }
}
