// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.jobs;

import static io.consenso.examples.jobs.ReleasedJobQueue.State.*;

import io.consenso.*;
import io.consenso.ConsensusException.Rejected;
import io.consenso.jackson3.Jackson3Codec;
import io.consenso.storage.rocksdb.state.*;
import java.util.*;
import org.jspecify.annotations.Nullable;

/** A copy of version 1 as it was released. It never changes, so that the tests of the upgrade run the real old code. */
class ReleasedJobQueue
        extends RocksStateMachine<
                ReleasedJobQueue.Change, ReleasedJobQueue.Query, ReleasedJobQueue.Answer, ReleasedJobQueue.Job> {
    enum State {
        READY,
        RUNNING,
        WAITING,
        DONE,
        DEAD
    }

    sealed interface Change extends TypedRequest<Change, Job> {}

    record Enqueue(String key, String queue, String payload, int attempts) implements Change {}

    record Claim(String queue, String worker, long leaseMillis) implements Change {}

    record Finish(long id, int attempt, boolean isDone, String outcome, long keepMillis) implements Change {}

    record Revive(long id) implements Change {}

    /** The timer of a job. It ends a lease or a back-off, or removes a job that is done. */
    record Due(long id) implements Change {}

    sealed interface Query {}

    record Find(long id) implements Query, TypedRequest<Query, Job> {}

    record ByState(State state, int limit, @Nullable String page) implements Query, TypedRequest<Query, Page> {}

    sealed interface Answer {}

    record Job(long id, Enqueue order, State state, int attempt, String worker, String outcome, long changedAt)
            implements Answer {}

    record Page(List<Job> jobs, Optional<String> next) implements Answer {}

    static final Schema<Change, Query, Answer, Job> SCHEMA = Schema.of(
                    Jackson3Codec.of(Change.class), Jackson3Codec.of(Answer.class))
            .withQueries(Jackson3Codec.of(Query.class))
            .withEvents(Jackson3Codec.of(Job.class));

    static final Table<String, Long> COUNTERS = Table.of("counters", String.class, Codec.LONG);
    static final Table<Long, Job> JOBS = Table.of("jobs", Long.class, Jackson3Codec.of(Job.class));
    static final TableIndex<String, Long, Job> BY_KEY = JOBS.index("by-key", String.class, job -> job.order.key);
    static final TableIndex<State, Long, Job> BY_STATE = JOBS.index("by-state", State.class, Job::state);
    static final TableIndex<String, Long, Job> CLAIMABLE =
            JOBS.index("claimable", String.class, job -> job.order.queue).onlyIf(job -> job.state == READY);

    ReleasedJobQueue() {
        super(SCHEMA, List.of(COUNTERS, JOBS), List.of(BY_KEY, BY_STATE, CLAIMABLE));
    }

    /** After a restore, skips the ids that the lost history may have given out. */
    @Override
    protected void historyBegan(long timeMillis, Tables tables) {
        tables.put(COUNTERS, "id", tables.get(COUNTERS, "id").orElse(0L) + 1_000_000_000);
    }

    @Override
    protected Answer answer(Query query, TableView view) {
        return switch (query) {
            case Find(long id) -> find(view, id);
            case ByState by -> {
                RowPage<Long, Job> page = view.page(BY_STATE.where(by.state), Math.clamp(by.limit, 1, 1000), by.page);
                yield new Page(page.values(), page.next());
            }
        };
    }

    @Override
    protected Job apply(Change change, Tables tables, CommandContext<Change, Job> context) {
        Step step = new Step(tables, context);
        return switch (change) {
            case Enqueue order -> step.enqueue(order);
            case Claim claim -> step.claim(claim);
            case Finish finish -> step.finish(find(tables, finish.id), finish);
            case Due(long id) -> step.due(find(tables, id));
            case Revive(long id) -> step.move(find(tables, id), READY, "", DEAD);
        };
    }

    private static Job find(TableReader tables, long id) {
        return tables.get(JOBS, id).orElseThrow(() -> new Rejected("NO_JOB", "no job " + id));
    }

    private static void require(boolean holds, String code, String reason) {
        if (!holds) throw new Rejected(code, reason);
    }

    private record Step(Tables tables, CommandContext<Change, Job> context) {
        Job enqueue(Enqueue order) {
            require(order.queue.matches("[a-z0-9-]{1,64}") && order.attempts > 0, "BAD", "bad queue or attempts");
            Optional<Job> known = tables.get(BY_KEY, order.key);
            require(known.isEmpty() || known.get().order.equals(order), "CONFLICT", "another job has this key");
            if (known.isPresent()) return known.get();
            long id = tables.get(COUNTERS, "id").orElse(0L) + 1;
            tables.put(COUNTERS, "id", id);
            return save(new Job(id, order, READY, 0, "", "", context.timeMillis()));
        }

        Job claim(Claim claim) {
            require(claim.leaseMillis > 0 && claim.leaseMillis <= 86_400_000, "BAD", "a lease lasts up to a day");
            Job job = tables.get(CLAIMABLE, claim.queue).orElseThrow(() -> new Rejected("EMPTY", "no job is ready"));
            context.scheduleLease("job/" + job.id, claim.leaseMillis, new Due(job.id));
            return save(new Job(job.id, job.order, RUNNING, job.attempt + 1, claim.worker, "", context.timeMillis()));
        }

        Job finish(Job job, Finish finish) {
            require(job.attempt == finish.attempt, "CONFLICT", "the job is at attempt " + job.attempt);
            if (job.state != RUNNING && finish.isDone == (job.state == DONE)) return job; // a repeated request
            if (!finish.isDone) return retry(job, finish.outcome);
            return dueIn(finish.keepMillis, move(job, DONE, finish.outcome, RUNNING));
        }

        Job due(Job job) {
            if (job.state == RUNNING) return retry(job, "the lease ran out");
            if (job.state != DONE) return move(job, READY, job.outcome, WAITING);
            tables.delete(JOBS, job.id);
            return job;
        }

        Job retry(Job job, String error) {
            if (job.attempt >= job.order.attempts) return move(job, DEAD, error, RUNNING);
            long backOff = 500L << Math.min(job.attempt - 1, 12);
            return dueIn(backOff + context.random().nextLong(backOff / 4), move(job, WAITING, error, RUNNING));
        }

        Job move(Job job, State to, String outcome, State... from) {
            require(List.of(from).contains(job.state), "CONFLICT", "the job is " + job.state);
            context.cancel("job/" + job.id);
            return save(new Job(job.id, job.order, to, job.attempt, job.worker, outcome, context.timeMillis()));
        }

        Job dueIn(long millis, Job job) {
            context.schedule("job/" + job.id, context.timeMillis() + millis, new Due(job.id));
            return job;
        }

        Job save(Job job) {
            tables.put(JOBS, job.id, job);
            context.emit(job);
            return job;
        }
    }
}
