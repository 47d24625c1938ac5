// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.state;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.Command;
import io.consenso.CommandContext;
import io.consenso.ConsensusException;
import io.consenso.DiskStateMachine;
import io.consenso.Effects;
import io.consenso.MigratingState;
import io.consenso.Schema;
import io.consenso.TypedStateMachine;
import io.consenso.ViewableState;
import io.consenso.engine.InvariantViolation;
import io.consenso.internal.disk.ErasableState;
import io.consenso.internal.disk.RowOffers;
import io.consenso.internal.disk.TableCodec;
import io.consenso.internal.metrics.MetricSource;
import io.consenso.storage.rocksdb.internal.state.batch.IdempotencyKeys;
import io.consenso.storage.rocksdb.internal.state.batch.ReservedFamilies;
import io.consenso.storage.rocksdb.internal.state.database.DatabaseMetrics;
import io.consenso.storage.rocksdb.internal.state.database.LiveFiles;
import io.consenso.storage.rocksdb.internal.state.database.NativeChecksums;
import io.consenso.storage.rocksdb.internal.state.database.StateDatabase;
import io.consenso.storage.rocksdb.internal.state.manifest.ManifestFile;
import java.io.IOError;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;

/**
 * A state machine whose state is in RocksDB. A subclass names its {@linkplain Table tables}, and implements {@link
 * #apply(Object, Tables, CommandContext)} and {@link #answer(Object, TableView)}. It keeps no state in fields.
 *
 * <p>Consecutive commands share one write batch, also across log entries, until it is full or a view or a scan needs it. A
 * command that throws leaves no change. There is no write-ahead log, because the replica rebuilds the database from a
 * snapshot and its own log. Snapshots are hard links. Queries run in parallel on snapshots of RocksDB. All writes of
 * commands enter the digest that the replicas compare.
 *
 * <p>Timers and events are in the same database, once the group has version 4 of the library and its snapshots are
 * directories. They stay in the heap if a state that wraps this one opens it in another directory than its own.
 *
 * <p>An error of RocksDB is thrown as {@link IOError}. It halts this replica, even if the subclass catches it.
 *
 * <p>A later build can add tables. If it no longer names a table, the rows stay. To convert, fill or drop tables, it
 * declares {@link #migrationSteps}. So it does to add or remove a {@link TableIndex}. A new row type needs only {@link
 * Table#convertedIn}.
 *
 * <p>Each snapshot verifies RocksDB's checksums in the new files, except blob files. If one is damaged, the replica
 * discards that snapshot and fetches the state of another member. In a group of one, it halts instead, and rebuilds the
 * file from its log at the next start.
 *
 * @param <C> the commands
 * @param <Q> the queries
 * @param <R> the replies to commands and queries
 * @param <E> the events
 */
public abstract class RocksStateMachine<C, Q, R, E> extends TypedStateMachine<C, Q, R, E>
        implements DiskStateMachine, ViewableState {
    private static final Duration DAY = Duration.ofDays(1);

    private final Map<String, Table<?, ?>> declared = new HashMap<>();
    private final List<TableIndex<?, ?, ?>> declaredIndexes;
    private final MigratingState migrating = new Migrating();
    private volatile @Nullable OpenTables open;
    private @Nullable CommandTables current;

    /** Null unless the command in progress has an idempotency key that is not known yet. */
    private IdempotencyKeys.@Nullable NewKey newKey;

    private @Nullable IndexPlan plan;
    private boolean isMigratingAsked;

    /** The version that the replica has announced last, which a stream does not contain. */
    private int announcedVersion = 1;

    private long lastIndex;

    /** Creates a state machine with these tables. Throws {@link IllegalArgumentException} if two have the same name. */
    protected RocksStateMachine(Schema<C, Q, R, E> schema, Table<?, ?>... tables) {
        this(schema, List.of(tables), List.of());
    }

    /**
     * Creates a state machine with these tables and their indexes. Throws {@link IllegalArgumentException} if two tables
     * have the same name, or the table of an index is missing.
     */
    protected RocksStateMachine(
            Schema<C, Q, R, E> schema,
            List<? extends Table<?, ?>> tables,
            List<? extends TableIndex<?, ?, ?>> indexes) {
        super(schema);
        for (Table<?, ?> table : tables) {
            if (declared.put(table.name(), table) != null) {
                throw new IllegalArgumentException("two tables have the name " + table);
            }
        }
        declaredIndexes = List.copyOf(indexes);
        for (TableIndex<?, ?, ?> index : declaredIndexes) {
            if (!declared.containsKey(index.table().name())) {
                throw new IllegalArgumentException("the table of " + index + " was not passed to the constructor");
            }
        }
    }

    /** Changes the tables and returns the reply. Throw {@link ConsensusException.Rejected} at any point to refuse. */
    protected abstract R apply(C command, Tables tables, CommandContext<C, E> context);

    /** Answers a query. Runs on any thread, in parallel with commands and other queries. By default, rejects it. */
    protected R answer(Q query, TableView view) {
        return super.answer(query);
    }

    /**
     * Names the rows that a command will probably read, so that they are read in parallel before it is applied; by default
     * none. Override it if the state can outgrow its memory. It is only a hint, and changes no outcome even if it is wrong,
     * slow or throws. The first exception is logged.
     *
     * <p>It is called only while reads are slow, for submitted commands and for the commands of due timers. It runs on
     * another thread, in parallel with commands, so it must not change the state machine. It should not block, because the
     * group's other hints wait for it. A call that takes more than 5 s is reported. The command may never be applied, and
     * {@code close()} of the replica does not wait for this method.
     */
    protected void prefetch(C command, TablePrefetcher rows) {}

    /**
     * Returns the idempotency key of a command, with which a caller can repeat it safely; by default none. A command with a
     * known key is not applied. It gets the first outcome again, whether that was a reply or a rejection. Another command
     * with that key is rejected with the code {@code IDEMPOTENCY_KEY_REUSED}. Commands are equal if their bytes are.
     *
     * <p>A rejection with the code {@code TOO_EARLY} or {@code NO_INDEX} is not remembered. Commands without a session,
     * such as those of timers, have no key. A key has 1 to 1,024 bytes in UTF-8, and is unique within its group.
     *
     * <p>To {@linkplain #prefetch prefetch} the key, the replica may call this method more than once, also for a
     * command that is never applied. Such a call never overlaps a command.
     *
     * @param version the version of the group. The keys are part of the state, so an existing application returns them
     *     only from a new version on
     */
    protected Optional<String> idempotencyKey(C command, int version) {
        return Optional.empty();
    }

    /**
     * Returns for how long in log time a new {@linkplain #idempotencyKey idempotency key} is known; by default a day. The
     * group then removes the key and its outcome, also while it gets no commands.
     *
     * @param version the version of the group. Change the result only from a new version on
     */
    protected Duration idempotencyKeyRetention(int version) {
        return DAY;
    }

    /** Receives {@link #sessionExpired(long, long)}. If it throws, its writes are undone. */
    protected void sessionExpired(long session, long timeMillis, Tables tables) {}

    /** Receives {@link #historyBegan(long)}. If it throws, its writes are undone. */
    protected void historyBegan(long timeMillis, Tables tables) {}

    /**
     * Called when the version of the group rises, for small changes. Unlike {@link #versionRaised(int)}, it is not
     * repeated for a state that has this version. If it throws, or writes more than a command may, its writes are
     * undone, and the replica usually halts; see {@link io.consenso.ReplicatedState#versionRaised}.
     *
     * @param tables their {@link Tables#version()} is still the earlier one, but they have the results of the {@link
     *     #migrationSteps}
     */
    protected void versionRaised(int raised, Tables tables) {}

    /**
     * Returns the steps that change the tables before each version takes effect; by default none. Called once. Keep the
     * steps of a version while a log, snapshot or backup from before it may be read. See {@link MigratingState}.
     */
    protected List<MigrationStep> migrationSteps() {
        return List.of();
    }

    /**
     * Override this method to give the state machine native memory of its own for the caches and the memtables; at least
     * 1 MiB. Otherwise it shares {@code RocksOptions.stateMemoryBytes} with the others of its node. The write batch takes
     * a 32nd of the size in the heap, but at most 4 MiB.
     *
     * <p>A snapshot flushes the memtables. Commands run during the first 1.5 s of that, so larger memtables can cause a
     * pause.
     */
    protected long memoryBytes() {
        return 128 << 20;
    }

    /**
     * Changes the options of the database, at each {@link #open}. Do not keep the object. Atomic flushes and unordered
     * writes stay off. If an option cannot work, here or in {@link #tuneTable}, the start fails with its name.
     */
    protected void tuneDatabase(DBOptions options) {}

    /**
     * Changes the options of a table, at each {@link #open}. Do not keep the object. The order of keys cannot be changed,
     * and MemPurge stays off. Set nothing that drops rows, such as a compaction filter: each replica compacts at other times.
     */
    protected void tuneTable(Table<?, ?> table, ColumnFamilyOptions options) {}

    /**
     * Fills the empty tables from a snapshot that is a stream. Override it to import the snapshots of the state machine that
     * the group had before, or for a {@linkplain io.consenso.runtime.Backup#importState first load}. By default, reads what {@link #writeSnapshot} writes by default.
     *
     * <p>In this example, the earlier state machine wrote a count, followed by pairs of name and number:
     *
     * <pre>{@code
     * public int directoriesFrom() { return 2; }
     *
     * protected void readSnapshot(InputStream stream, TableLoader tables) throws IOException {
     *     var in = new DataInputStream(stream);
     *     for (long rows = in.readLong(); rows > 0; rows--) tables.put(STOCK, in.readUTF(), in.readLong());
     * }
     *
     * protected void writeSnapshot(TableView view, OutputStream stream) throws IOException {
     *     var out = new DataOutputStream(stream);
     *     out.writeLong(view.scan(STOCK.all()).count());
     *     for (var row : (Iterable<Map.Entry<String, Long>>) view.scan(STOCK.all())::iterator) {
     *         out.writeUTF(row.getKey());
     *         out.writeLong(row.getValue());
     *     }
     * }
     * }</pre>
     */
    protected void readSnapshot(InputStream in, TableLoader tables) throws IOException {
        RowStream.read(in, tables);
    }

    /**
     * Writes a snapshot as a stream, while the group cannot use directories; see {@link #directoriesFrom}. Override it if
     * some members still run the earlier state machine. By default, writes all rows. Neither this method nor {@link
     * #readSnapshot} is used for a stream in the middle of a migration, or with idempotency keys.
     */
    protected void writeSnapshot(TableView view, OutputStream out) throws IOException {
        view.writeTo(out);
    }

    /** Throws {@link IllegalStateException} if another replica has this state machine open. */
    @Override
    public final void attach(Effects attached) {
        if (open != null) {
            throw new IllegalStateException(
                    "another replica uses this " + getClass().getName() + "; create one for each replica");
        }
        super.attach(attached);
        announcedVersion = 1;
    }

    @Override
    public final Bytes apply(Command command) {
        lastIndex = command.index();
        OpenTables state = state();
        IdempotencyKeys keys = state.idempotencyKeys();
        keys.beforeCommand(command.timeMillis());
        try {
            Bytes reply = applyAndSave(command, state);
            if (newKey != null) {
                keys.rememberReply(newKey, reply, digest(state));
            }
            return reply;
        } catch (IdempotencyKeys.KnownReply known) {
            return known.reply();
        } catch (Exception e) {
            if (newKey != null) {
                keys.rememberRejection(newKey, e, digest(state));
            }
            throw e;
        } finally {
            newKey = null;
        }
    }

    private Bytes applyAndSave(Command command, OpenTables state) {
        CommandTables tables = begin(state);
        try {
            Bytes reply = super.apply(command);
            state.save();
            return reply;
        } finally {
            end(state, tables);
        }
    }

    @Override
    public Optional<Codec<?>> admissionCodec() {
        return Optional.of(schema().commands());
    }

    @Override
    protected final R apply(C command, CommandContext<C, E> context) {
        CommandTables tables = Objects.requireNonNull(current);
        int version = tables.version();
        // A timer fires only once, and may well repeat the command that has set it.
        Optional<String> key = context.command().session() == 0 ? Optional.empty() : idempotencyKey(command, version);
        if (key.isPresent()) {
            newKey = state().idempotencyKeys()
                    .requireNew(key.get(), context.command(), idempotencyKeyRetention(version));
        }
        return apply(command, tables, context);
    }

    @Override
    protected final R answer(Q query) {
        SnapshotView view = takeView(lastIndex);
        try {
            return answer(query, view);
        } finally {
            view.release();
            view.requireIntact();
        }
    }

    @Override
    public final void sessionExpired(long session, long timeMillis) {
        change(tables -> sessionExpired(session, timeMillis, tables));
    }

    @Override
    public final void historyBegan(long timeMillis) {
        change(tables -> historyBegan(timeMillis, tables));
    }

    @Override
    public final void versionRaised(int raised) {
        announcedVersion = raised;
        OpenTables state = open;
        if (state != null && raised > state.version()) {
            requireMigrated(state.version(), raised);
            state.raise(raised, () -> change(tables -> versionRaised(raised, tables)));
        }
    }

    private void requireMigrated(int version, int raised) {
        if (!isMigratingAsked && plan().steps().keySet().stream().anyMatch(to -> to > version && to <= raised)) {
            throw new InvariantViolation("the steps of " + getClass().getName()
                    + " have not run; a state that wraps it must offer its MigratingState through feature()");
        }
    }

    private IndexPlan plan() {
        if (plan == null) {
            List<MigrationStep> steps = RowConversion.expand(declared.values(), migrationSteps());
            plan = new IndexPlan(declaredIndexes, MigrationStep.byVersion(steps, declared.keySet()));
        }
        return plan;
    }

    /** Also offers the {@link MigratingState} that runs the {@link #migrationSteps}. */
    @Override
    public <T> Optional<T> feature(Class<T> type) {
        if (type == MetricSource.class) {
            return Optional.of(type.cast(new DatabaseMetrics(this::database)));
        } else if (type == ErasableState.class) {
            ErasableState erasable = availableBytes -> state().erasure(availableBytes);
            return Optional.of(type.cast(erasable));
        } else if (type == TableCodec.class) {
            return Optional.of(type.cast(new Table.Rows()));
        } else if (type != MigratingState.class) {
            return super.feature(type);
        }
        isMigratingAsked = true;
        return Optional.of(type.cast(migrating));
    }

    private void change(Consumer<Tables> change) {
        OpenTables state = state();
        CommandTables tables = begin(state);
        try {
            change.accept(tables);
            state.save();
        } finally {
            end(state, tables);
        }
    }

    private CommandTables begin(OpenTables state) {
        current = state.begin(digest(state));
        return current;
    }

    private @Nullable Effects digest(OpenTables state) {
        // Below that version, some members may run another state machine, which adds no writes to its digest.
        return state.version() >= directoriesFrom() ? effects() : null;
    }

    private void end(OpenTables state, CommandTables tables) {
        tables.end();
        current = null;
        state.end();
    }

    @Override
    public final Optional<IOException> diskError() {
        OpenTables state = open;
        return state == null ? Optional.empty() : state.database().failure();
    }

    @Override
    public final void entryApplied() {
        state().entryApplied();
    }

    @Override
    public final TableView view(long index) {
        return takeView(index);
    }

    private SnapshotView takeView(long index) {
        if (current != null) {
            throw new IllegalStateException("a command cannot run a query; read its tables instead");
        }
        return state().view(index, (query, view) -> schema().answer(query, decoded -> answer(decoded, view)));
    }

    @Override
    public final void open(Path live) throws IOException {
        close();
        IndexPlan checked = plan();
        var tuning = new MachineTuning(this, declared);
        StateDatabase database = StateDatabase.open(live, tuning);
        try {
            open = new OpenTables(
                    database, declared.values(), checked, ManifestFile.read(live), tuning.convertsWithoutSteps());
        } catch (IOError e) {
            database.close();
            throw new IOException(e.getMessage(), e);
        } catch (Throwable t) {
            database.close();
            throw t;
        }
        lastIndex = 0;
        RowOffers.offer(
                live,
                new ReservedFamilies(
                        this::database,
                        () -> state().batch(),
                        () -> takeView(lastIndex),
                        () -> state().idempotencyKeys(),
                        () -> new TablePrefetcher.OfMachine<>(this, state())));
    }

    @Override
    public final boolean prepareCapture() {
        state().batch().write();
        return state().database().beginFlush();
    }

    @Override
    public final void capture(Path target) {
        state().capture(target);
    }

    @Override
    public final boolean isImmutable(String name) {
        return LiveFiles.isImmutable(name);
    }

    @Override
    public final boolean isIntact(String name, Path file) throws IOException {
        return NativeChecksums.match(name, file);
    }

    @Override
    public final Snapshot snapshot() {
        SnapshotView view = takeView(lastIndex);
        boolean hasHiddenRows = state().hasHiddenRows();
        return new Snapshot() {
            @Override
            public void writeTo(OutputStream out) throws IOException {
                try {
                    if (hasHiddenRows) {
                        RowStream.writeSnapshot(view, out);
                    } else {
                        writeSnapshot(view, out);
                    }
                } finally {
                    view.requireIntact();
                }
            }

            @Override
            public void release() {
                view.release();
            }
        };
    }

    @Override
    public final void restore(InputStream in) throws IOException {
        state().restore(in, announcedVersion, this::readSnapshot);
    }

    @Override
    public final void close() {
        database().ifPresent(StateDatabase::close);
        open = null;
    }

    private Optional<StateDatabase> database() {
        return Optional.ofNullable(open).map(OpenTables::database);
    }

    private OpenTables state() {
        OpenTables state = open;
        if (state == null) {
            // An exception would count as the reply of a command.
            throw new IOError(new IOException(getClass().getName()
                    + " is not open; a state that wraps it must offer its DiskState through feature()"));
        }
        return state;
    }

    /** An object of its own, because the inherited type {@code Part} would hide that name in each subclass. */
    private final class Migrating implements MigratingState {
        /** Throws {@link IllegalArgumentException} if the steps contradict each other or the constructor. */
        @Override
        public Set<Integer> migrationVersions() {
            return Set.copyOf(plan().steps().keySet());
        }

        @Override
        public Part planPart(int to, int rowsMax) {
            return state().planPart(to, rowsMax);
        }

        @Override
        public boolean checkProgress(int to) {
            return state().checkProgress(to);
        }

        @Override
        public void checkLastPart(int to, Bytes changes) {
            state().checkLastPart(to, changes);
        }

        @Override
        public void applyPart(int to, Bytes changes) {
            state().applyPart(to, changes, effects()::digestRow);
        }
    }
}
