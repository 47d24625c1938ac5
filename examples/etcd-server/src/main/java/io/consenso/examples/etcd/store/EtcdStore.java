// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd.store;

import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import io.consenso.Bytes;
import io.consenso.CommandContext;
import io.consenso.Schema;
import io.consenso.examples.etcd.proto.Chore;
import io.consenso.examples.etcd.proto.Head;
import io.consenso.storage.rocksdb.state.RocksStateMachine;
import io.consenso.storage.rocksdb.state.Table;
import io.consenso.storage.rocksdb.state.Tables;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.CompactionResponse;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.DeleteRangeResponse;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrantResponse;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.LeaseKeepAliveResponse;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.LeaseRevokeResponse;
import io.etcd.jetcd.api.Member;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.PutResponse;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.rocksdb.ColumnFamilyOptions;

/**
 * The state machine. Its commands are the requests of etcd that write, and its replies their responses. {@link Reads} and
 * {@link History} read its views.
 */
public class EtcdStore extends RocksStateMachine<Message, Bytes, Message, Bytes> {
    /** The commands and replies. */
    public static final Schema<Message, Bytes, Message, Bytes> SCHEMA = Schema.of(
            new MessageCodec(
                    PutRequest.getDefaultInstance(),
                    TxnRequest.getDefaultInstance(),
                    DeleteRangeRequest.getDefaultInstance(),
                    LeaseKeepAliveRequest.getDefaultInstance(),
                    LeaseGrantRequest.getDefaultInstance(),
                    LeaseRevokeRequest.getDefaultInstance(),
                    CompactionRequest.getDefaultInstance(),
                    Member.getDefaultInstance(),
                    Chore.getDefaultInstance()),
            new MessageCodec(
                    PutResponse.getDefaultInstance(),
                    TxnResponse.getDefaultInstance(),
                    DeleteRangeResponse.getDefaultInstance(),
                    LeaseKeepAliveResponse.getDefaultInstance(),
                    LeaseGrantResponse.getDefaultInstance(),
                    LeaseRevokeResponse.getDefaultInstance(),
                    CompactionResponse.getDefaultInstance(),
                    Empty.getDefaultInstance()));

    /** The next command stores the revision that it finds here, and replaces the object. No reply depends on it. */
    private volatile AtomicLong beforeNextCommand = new AtomicLong(Long.MAX_VALUE);

    /** Creates the state machine of one replica. */
    public EtcdStore() {
        super(
                SCHEMA,
                Layout.HEAD,
                Layout.KEYS,
                Layout.PAST,
                Layout.CHANGES,
                Layout.DELETIONS,
                Layout.SWEPT,
                Layout.LEASES,
                Layout.ATTACHED,
                Layout.MEMBERS);
    }

    /**
     * Marks the current revision without a read, which a later write could overtake. The mark returns
     * {@link Long#MAX_VALUE} until the next command begins; until then, a view tells the revision. Any thread.
     */
    public LongSupplier markRevision() {
        return beforeNextCommand::get;
    }

    /** Each put reads its key first. So that read skips a memtable that lacks the key, and looks at few files. */
    @Override
    protected void tuneTable(Table<?, ?> table, ColumnFamilyOptions options) {
        if (table.equals(Layout.KEYS)) {
            options.setMemtableWholeKeyFiltering(true)
                    .setMemtablePrefixBloomSizeRatio(0.02)
                    .setLevel0FileNumCompactionTrigger(4);
        }
    }

    @Override
    protected Message apply(Message request, Tables tables, CommandContext<Message, Bytes> context) {
        // The server has checked it, unless it comes from a remote client of Consenso.
        Requests.requireValid(request);
        Revision command = new Revision(tables);
        beforeNextCommand.set(command.head.getRevision());
        beforeNextCommand = new AtomicLong(Long.MAX_VALUE);
        Message response = answer(request, command, context);
        Head before = command.head;
        Head after = command.commit();
        if (after.getCompacted() > before.getCompacted() || after.getDeletions() > before.getDeletions()) {
            scheduleChore(context);
        }
        return response;
    }

    private static Message answer(Message request, Revision command, CommandContext<Message, Bytes> context) {
        return switch (request) {
            case PutRequest put -> command.put(put);
            case TxnRequest transaction -> Transaction.answer(command, transaction);
            case DeleteRangeRequest delete -> command.delete(delete);
            case LeaseKeepAliveRequest renewal -> Leases.renew(command, renewal.getID(), context);
            case LeaseGrantRequest grant -> Leases.grant(command, grant, context);
            case LeaseRevokeRequest revocation -> Leases.revoke(command, revocation.getID(), context);
            case CompactionRequest compaction -> command.compact(compaction.getRevision());
            case Member member -> {
                command.writes.put(Layout.MEMBERS, member.getName(), member);
                yield Empty.getDefaultInstance();
            }
            case Chore _ -> {
                if (Chores.work(command)) {
                    scheduleChore(context);
                }
                yield Empty.getDefaultInstance();
            }
            // The generated messages of etcd have no sealed supertype. The codec decodes only those above.
            default ->
                throw new IllegalArgumentException(
                        "not a command: " + request.getClass().getName());
        };
    }

    private static void scheduleChore(CommandContext<Message, Bytes> context) {
        // It is due at once: the log time stands still after the clocks have gone back, and watchers wait for it.
        context.schedule("chore", context.timeMillis(), Chore.getDefaultInstance());
    }

    /**
     * After a restore, clients may know revisions that the backup lacks. So the revision jumps ahead of them, to the time
     * in microseconds, and all earlier ones count as compacted. Watchers then read the keys again.
     */
    @Override
    protected void historyBegan(long timeMillis, Tables tables) {
        Head head = new Keyspace(tables, _ -> {}).head;
        long revision = Math.max(head.getRevision() + 1, TimeUnit.MILLISECONDS.toMicros(timeMillis));
        tables.put(
                Layout.HEAD,
                Layout.ONLY,
                head.toBuilder().setRevision(revision).setCompacted(revision).build());
        effects().schedule("chore", timeMillis, SCHEMA.commands().encode(Chore.getDefaultInstance()));
    }
}
