// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd.store;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.examples.etcd.proto.Change;
import io.consenso.examples.etcd.proto.Deletion;
import io.consenso.examples.etcd.proto.Head;
import io.consenso.examples.etcd.proto.Lease;
import io.consenso.examples.etcd.proto.SweepMark;
import io.consenso.examples.etcd.proto.Version;
import io.consenso.storage.rocksdb.state.Table;
import io.etcd.jetcd.api.Member;

/**
 * The tables. Only {@link #CHANGES} has values. It grows at its end, so RocksDB seldom writes a value again, and counting
 * keys reads none.
 */
final class Layout {
    record PastKey(Bytes key, long revision, int step) {
        static PastKey of(Bytes key, Version version) {
            return new PastKey(key, version.getRevision(), version.getStep());
        }
    }

    record Attachment(long lease, Bytes key) {}

    /** The key of a table with one row. */
    static final Bytes ONLY = Bytes.EMPTY;

    static final Table<Bytes, Head> HEAD = Table.of("head", Codec.BYTES, codec(Head.parser()));

    /** The newest version of each key. That of a deleted key stays until it is compacted. */
    static final Table<Bytes, Version> KEYS = Table.of("keys", Codec.BYTES, codec(Version.parser()));

    static final int PAST_STRIDE = 16;

    /** The older versions whose number is a multiple of the stride. A read of the past goes back from one of them. */
    static final Table<PastKey, Version> PAST = Table.of("past", PastKey.class, codec(Version.parser()));

    /** All versions with their values, in the order of their revisions. */
    static final Table<Place, Change> CHANGES = Table.of("changes", Place.class, codec(Change.parser()));

    static final Table<Place, Deletion> DELETIONS = Table.of("deletions", Place.class, codec(Deletion.parser()));
    static final Table<Bytes, SweepMark> SWEPT = Table.of("swept", Codec.BYTES, codec(SweepMark.parser()));
    static final Table<Long, Lease> LEASES = Table.of("leases", Long.class, codec(Lease.parser()));

    /** The keys of each lease, according to {@link #KEYS}. */
    static final Table<Attachment, Bytes> ATTACHED = Table.of("attached", Attachment.class, Codec.BYTES);

    /** The addresses that the members have published, by name. */
    static final Table<String, Member> MEMBERS = Table.of("members", Codec.UTF8, codec(Member.parser()));

    private Layout() {}

    static Bytes bytes(ByteString key) {
        return Bytes.wrap(key.toByteArray());
    }

    static ByteString string(Bytes key) {
        return ByteString.copyFrom(key.asByteBuffer());
    }

    private static <T extends MessageLite> Codec<T> codec(Parser<T> parser) {
        return Codec.of(MessageLite::toByteArray, parser::parseFrom);
    }
}
