// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package documented.examples.jobs;

import static documented.examples.jobs.JobQueue.State.*;

import io.consenso.*;
import io.consenso.ConsensusException.Rejected;
import io.consenso.jackson2.Jackson2Codec;
import io.consenso.storage.rocksdb.state.*;
import io.consenso.storage.rocksdb.state.TablePrefetcher;
import java.util.*;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/** The replicated state. Version 2 adds owners, {@link Cancel} and {@link ByQueue}, and version 3 adds {@link Lease}. */
@Component("jobs")
class JobQueue extends RocksStateMachine<JobQueue.Change, JobQueue.Query, JobQueue.Answer, JobQueue.Job> {
    enum State {
        READY,
        RUNNING,
        WAITING,
        DONE,
        DEAD
    }

    sealed interface Change extends TypedRequest<Change, Job> {}

    /** A change that names its job. */
    interface OfJob {
        long id();
    }

    record Enqueue(String key, String queue, String payload, int attempts, Optional<String> owner) implements Change {}

    record Claim(String queue, String worker, long leaseMillis) implements Change {}

    /** A claim that is safe to repeat. */
    record Lease(String key, Claim claim) implements Change {}

    record Finish(long id, int attempt, boolean isDone, String outcome, long keepMillis) implements Change, OfJob {}

    record Revive(long id) implements Change, OfJob {}

    record Cancel(long id) implements Change, OfJob {}

    /** The timer of a job. It ends a lease or a back-off, or removes a job that is done. */
    record Due(long id) implements Change, OfJob {}

    sealed interface Query {}

    record Find(long id) implements Query, TypedRequest<Query, Job> {}

    record ByState(State state, int limit, @Nullable String page) implements Query, TypedRequest<Query, Page> {}

    record ByQueue(String queue, @Nullable String page) implements Query, TypedRequest<Query, Page> {}

    sealed interface Answer {}

    record Job(long id, Enqueue order, State state, int attempt, String worker, String outcome, long changedAt)
            implements Answer {}

    record Page(List<Job> jobs, Optional<String> next) implements Answer {}

    static final Schema<Change, Query, Answer, Job> SCHEMA = Schema.of(
                    Jackson2Codec.of(Change.class), Jackson2Codec.of(Answer.class))
            .withQueries(Jackson2Codec.of(Query.class))
            .withEvents(Jackson2Codec.of(Job.class));

    static final Table<String, Long> COUNTERS = Table.of("counters", String.class, Codec.LONG);
    static final Table<Long, Job> JOBS = Table.of("jobs", Long.class, Jackson2Codec.of(Job.class));
    static final TableIndex<String, Long, Job> BY_KEY = JOBS.index("by-key", String.class, job -> job.order.key);
    static final TableIndex<State, Long, Job> BY_STATE = JOBS.index("by-state", State.class, Job::state);
    static final TableIndex<String, Long, Job> BY_QUEUE = JOBS.index("by-queue", String.class, job -> job.order.queue);
    static final TableIndex<String, Long, Job> CLAIMABLE =
            JOBS.index("claimable", String.class, job -> job.order.queue).onlyIf(job -> job.state == READY);

    JobQueue() {
        super(SCHEMA, List.of(COUNTERS, JOBS), List.of(BY_KEY, BY_STATE, BY_QUEUE, CLAIMABLE));
    }

    @Override
    protected List<MigrationStep> migrationSteps() {
        return List.of(MigrationStep.index(2, BY_QUEUE));
    }

    /** After a restore, skips the ids that the lost history may have given out. */
    @Override
    protected void historyBegan(long timeMillis, Tables tables) {
        tables.put(COUNTERS, "id", tables.get(COUNTERS, "id").orElse(0L) + 1_000_000_000);
    }

    @Override
    protected Answer answer(Query query, TableView view) {
        if (query instanceof Find find) return find(view, find.id);
        RowPage<Long, Job> page = query instanceof ByState by
                ? view.page(BY_STATE.where(by.state), Math.max(1, Math.min(by.limit, 1000)), by.page)
                : view.page(BY_QUEUE.where(((ByQueue) query).queue), 500, ((ByQueue) query).page);
        return new Page(page.values(), page.next());
    }

    /** An {@link Enqueue} is not named here, because its key must last as long as its job. {@link #BY_KEY} finds it. */
    @Override
    protected Optional<String> idempotencyKey(Change change, int version) {
        return version >= 3 && change instanceof Lease lease ? Optional.of(lease.key) : Optional.empty();
    }

    @Override
    protected Job apply(Change change, Tables tables, CommandContext<Change, Job> context) {
        boolean isNew = change instanceof Cancel || (change instanceof Enqueue order && order.owner.isPresent());
        require(!isNew || tables.version() >= 2, "TOO_EARLY", "the request needs version 2");
        require(!(change instanceof Lease) || tables.version() >= 3, "TOO_EARLY", "the request needs version 3");
        Step step = new Step(tables, context);
        if (change instanceof Enqueue order) return step.enqueue(order);
        if (change instanceof Claim claim) return step.claim(claim);
        if (change instanceof Lease lease) return step.claim(lease.claim);
        if (change instanceof Finish finish) return step.finish(find(tables, finish.id), finish);
        if (change instanceof Due due) return step.due(find(tables, due.id));
        if (change instanceof Revive revive) return step.move(find(tables, revive.id), READY, "", DEAD);
        return step.move(find(tables, ((Cancel) change).id), DEAD, "cancelled", READY, RUNNING, WAITING);
    }

    @Override
    protected void prefetch(Change change, TablePrefetcher rows) {
        if (change instanceof Enqueue order) rows.get(BY_KEY, order.key);
        if (change instanceof Claim claim) rows.get(CLAIMABLE, claim.queue, job -> rows.timer("job/" + job.id));
        if (change instanceof Lease lease) prefetch(lease.claim, rows);
        if (change instanceof OfJob named) {
            rows.get(JOBS, named.id());
            rows.timer("job/" + named.id());
        }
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
