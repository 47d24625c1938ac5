// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd.store;

import com.google.protobuf.ByteString;
import io.consenso.Bytes;
import io.consenso.examples.etcd.proto.Change;
import io.consenso.examples.etcd.proto.Deletion;
import io.consenso.examples.etcd.proto.Head;
import io.consenso.examples.etcd.proto.Version;
import io.consenso.storage.rocksdb.state.Tables;
import io.etcd.jetcd.api.CompactionResponse;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.DeleteRangeResponse;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.PutResponse;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Changes the keys for one command. All its changes get the next revision.
 *
 * <p>A command can write only so much. So a large delete marks its first keys, and leaves a {@link Deletion} that hides
 * the others at once. {@link Chores} marks these later, with the revision of the delete. No other write has to wait.
 */
final class Revision extends Keyspace {
    private static final int ROWS_MAX = 1_000;
    private static final int ROW_BYTES_MAX = 2 << 20;

    /** Each read looks at all unfinished deletions. From this number on, a small delete leaves no further one. */
    private static final int MANY_DELETIONS = 32;

    private static final int SMALL_DELETE_ROWS = 100;
    private static final int SMALL_DELETE_KEY_BYTES = 256;

    /** A constant, because all replicas must refuse the same commands. */
    private static final int RESPONSE_BYTES_MAX = 16 << 20;

    final Tables writes;

    private long compacted;
    private int steps;
    private int rowsLeft = ROWS_MAX;
    private long bytesLeft = ROW_BYTES_MAX;

    Revision(Tables tables) {
        super(tables, responseLimit());
        writes = tables;
        compacted = head.getCompacted();
    }

    private static LongConsumer responseLimit() {
        AtomicLong used = new AtomicLong();
        return bytes -> EtcdError.RESPONSE_TOO_LARGE.throwIf(used.addAndGet(bytes) > RESPONSE_BYTES_MAX);
    }

    @Override
    long revision() {
        return head.getRevision() + (steps > 0 ? 1 : 0);
    }

    PutResponse put(PutRequest request) {
        Leases.requireExisting(tables, request.getLease());
        Optional<Row> previous = tables.get(Layout.KEYS, Layout.bytes(request.getKey()))
                .map(version -> settle(new Row(request.getKey(), version)));
        Optional<Row> old = previous.filter(row -> row.version().getNumber() > 0);
        EtcdError.KEY_NOT_FOUND.throwIf(old.isEmpty() && (request.getIgnoreValue() || request.getIgnoreLease()));
        Version.Builder version = old.map(row -> row.version().toBuilder())
                .orElseGet(() -> Version.newBuilder().setCreateRevision(head.getRevision() + 1));
        version.setRevision(head.getRevision() + 1).setStep(steps++).setNumber(version.getNumber() + 1);
        if (!request.getIgnoreLease()) {
            version.setLease(request.getLease());
        }
        ByteString value = request.getIgnoreValue() ? value(old.orElseThrow()) : request.getValue();
        write(new Row(request.getKey(), version.build()), value, previous.orElse(null));
        PutResponse.Builder response = PutResponse.newBuilder().setHeader(header());
        old.filter(_ -> request.getPrevKv()).map(this::load).ifPresent(response::setPrevKv);
        return response.build();
    }

    DeleteRangeResponse delete(DeleteRangeRequest request) {
        DeleteRangeResponse.Builder response = DeleteRangeResponse.newBuilder();
        Stream<Row> rows = scan(new KeyRange(request.getKey(), request.getRangeEnd()), revision());
        long deleted = delete(
                rows,
                Deletion.newBuilder().setKey(request.getKey()).setRangeEnd(request.getRangeEnd()),
                request.getPrevKv() ? row -> response.addPrevKvs(load(row)) : _ -> {});
        return response.setHeader(header()).setDeleted(deleted).build();
    }

    void deleteKeysOf(long lease) {
        Deletion.Builder rest = Deletion.newBuilder().setRangeEnd(KeyRange.OPEN).setLease(lease);
        delete(attachedTo(lease).limit(ROWS_MAX + 1), rest, _ -> {});
    }

    private long delete(Stream<Row> rows, Deletion.Builder rest, Consumer<Row> each) {
        long count = 0;
        List<Row> now = new ArrayList<>();
        for (Iterator<Row> scan = rows.iterator(); scan.hasNext(); count++) {
            Row row = scan.next();
            each.accept(row);
            if (count > now.size()) {
                continue;
            }
            boolean isSmall = count < SMALL_DELETE_ROWS && row.key().size() <= SMALL_DELETE_KEY_BYTES;
            if (trySpend(row.key().size()) || (isSmall && deletions.size() >= MANY_DELETIONS)) {
                now.add(row);
            } else if (count > 0) {
                // Otherwise the key of the request stays, because a stored key can be far longer.
                rest.setKey(row.key());
            }
        }
        if (count > 0) {
            Deletion deletion =
                    rest.setRevision(head.getRevision() + 1).setStep(steps++).build();
            now.forEach(row -> markDeleted(row, deletion));
            if (count > now.size()) {
                deletions.add(deletion);
                writes.put(Layout.DELETIONS, placeOf(deletion), deletion);
            }
        }
        return count;
    }

    static Place placeOf(Deletion deletion) {
        return new Place(deletion.getRevision(), deletion.getStep(), Bytes.EMPTY);
    }

    /** Returns whether this command may delete one more row. Once it is false, it stays so. */
    boolean trySpend(int bytes) {
        if (rowsLeft == 0 || bytesLeft <= 0) {
            return false;
        }
        rowsLeft--;
        bytesLeft -= bytes;
        return true;
    }

    /** Marks the newest version of a key as deleted if a deletion hides it. Returns the version that is newest then. */
    Row settle(Row newest) {
        return deletionOf(newest)
                .filter(_ -> newest.version().getNumber() > 0)
                .map(deletion -> markDeleted(newest, deletion))
                .orElse(newest);
    }

    private Row markDeleted(Row row, Deletion deletion) {
        Version version = Version.newBuilder()
                .setRevision(deletion.getRevision())
                .setStep(deletion.getStep())
                .build();
        Row deleted = new Row(row.key(), version);
        write(deleted, ByteString.EMPTY, row);
        return deleted;
    }

    private void write(Row row, ByteString value, @Nullable Row previous) {
        Bytes key = Layout.bytes(row.key());
        Version version = row.version();
        Change.Builder change = Change.newBuilder().setVersion(version).setValue(value);
        if (previous != null) {
            change.setPrevious(previous.version());
            if (previous.version().getNumber() % Layout.PAST_STRIDE == 0) {
                writes.put(Layout.PAST, Layout.PastKey.of(key, previous.version()), previous.version());
            }
        }
        long formerLease = change.getPrevious().getLease();
        if (formerLease != version.getLease() && formerLease != 0) {
            writes.delete(Layout.ATTACHED, new Layout.Attachment(formerLease, key));
        }
        if (formerLease != version.getLease() && version.getLease() != 0) {
            writes.put(Layout.ATTACHED, new Layout.Attachment(version.getLease(), key), Bytes.EMPTY);
        }
        writes.put(Layout.KEYS, key, version);
        writes.put(Layout.CHANGES, Place.of(key, version), change.build());
    }

    CompactionResponse compact(long revision) {
        EtcdError.COMPACTED.throwIf(revision <= compacted);
        EtcdError.FUTURE_REVISION.throwIf(revision > revision());
        compacted = revision;
        return CompactionResponse.newBuilder().setHeader(header()).build();
    }

    /** Ends the command, and returns the new counters. */
    Head commit() {
        Head next = Head.newBuilder()
                .setRevision(revision())
                .setCompacted(compacted)
                .setDeletions(deletions.size())
                .build();
        if (!next.equals(head)) {
            writes.put(Layout.HEAD, Layout.ONLY, next);
        }
        return next;
    }
}
