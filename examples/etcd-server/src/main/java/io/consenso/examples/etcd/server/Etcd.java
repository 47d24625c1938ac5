// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd.server;

import com.google.protobuf.Message;
import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.ReadMode;
import io.consenso.TypedGroup;
import io.consenso.examples.etcd.store.EtcdStore;
import io.consenso.examples.etcd.store.Reads;
import io.consenso.examples.etcd.store.Requests;
import io.consenso.runtime.Replica;
import io.consenso.storage.rocksdb.state.TableView;
import io.etcd.jetcd.api.Member;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.TxnRequest;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongConsumer;

/**
 * Turns the requests of etcd into commands and reads of one replica. {@code EtcdError.of} translates the failures of its
 * futures. A header has only the revision. Thread-safe.
 */
public final class Etcd {
    private final Replica replica;
    private final TypedGroup<Message, Bytes, Message, Bytes> group;

    /** Uses a replica of an {@link EtcdStore}. */
    public Etcd(Replica replica) {
        this.replica = replica;
        group = replica.typed(EtcdStore.SCHEMA);
    }

    /**
     * Answers a range, a put, a delete, a transaction, a compaction, or the grant, renewal or revocation of a lease.
     *
     * @param responseBytes see {@link Reads#Reads}
     */
    public CompletableFuture<? extends Message> answer(Message request, LongConsumer responseBytes) {
        try {
            // The store checks a write again. This check keeps an invalid one out of the log, and needs no leader.
            Requests.requireValid(request);
        } catch (ConsensusException.Rejected e) {
            return CompletableFuture.failedFuture(e);
        }
        return switch (request) {
            case RangeRequest range -> read(range.getSerializable(), responseBytes, reads -> reads.range(range));
            case TxnRequest txn
            when Requests.onlyReads(txn) ->
                read(Requests.isSerializable(txn), responseBytes, reads -> reads.transaction(txn));
            default -> group.propose(request);
        };
    }

    /** Reads a view, which is linearizable unless it may be old. */
    public <T> CompletableFuture<T> read(boolean mayBeOld, LongConsumer responseBytes, Function<Reads, T> read) {
        ReadMode mode = mayBeOld ? ReadMode.LOCAL : ReadMode.LINEARIZABLE;
        // A range counts all its keys, also beyond its limit. What it keeps is limited through responseBytes.
        return replica.read(TableView.class, mode, view -> read.apply(new Reads(view.streaming(), responseBytes)));
    }

    /** Stores the addresses of a member, for the list of members. */
    public CompletableFuture<?> publish(Member member) {
        return group.propose(member);
    }
}
