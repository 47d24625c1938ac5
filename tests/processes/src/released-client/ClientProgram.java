// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv.internal.store;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.client.Admin;
import io.consenso.client.Client;
import io.consenso.client.MemberStatus;
import io.consenso.transport.netty.NettyOptions;
import io.consenso.transport.netty.NettyTransport;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Uses the key-value store through the remote client of the last release, across a change of the leader, and takes a
 * backup. The arguments are the address of a member and the file for the backup.
 */
public final class ClientProgram {
    private static final Bytes KEY = Bytes.ofUtf8("released client");
    private static final int COMMANDS = 50;

    public static void main(String[] args) throws Exception {
        try (NettyTransport transport = NettyTransport.bind(
                        NettyOptions.client(List.of(args[0])).cluster("kv").build());
                Client client = Client.open(transport, "kv");
                OutputStream backup = Files.newOutputStream(Path.of(args[1]))) {
            Admin admin = client.admin();
            count(client, 0);
            MemberStatus leader = admin.status().get();
            List<PeerId> others = new ArrayList<>(admin.members().get().voters());
            others.remove(leader.id());
            admin.transferLeadership(others.get(0)).get();
            count(client, COMMANDS);
            Bytes get = new KvCommand(KvCommand.Op.GET, KEY).encode();
            for (ReadMode mode : List.of(ReadMode.LINEARIZABLE, ReadMode.atLeast(client.index()))) {
                require(Reply.bulk(String.valueOf(2 * COMMANDS)), client.query(get, mode));
            }
            admin.backup(backup).get();
        }
    }

    private static void count(Client client, int from) throws Exception {
        List<CompletableFuture<Bytes>> replies = new ArrayList<>();
        for (int i = 0; i < COMMANDS; i++) {
            replies.add(client.propose(new KvCommand(KvCommand.Op.INCRBY, KEY, Bytes.ofLong(1)).encode()));
        }
        for (int i = 0; i < COMMANDS; i++) {
            require(new Reply.Int(from + i + 1), replies.get(i));
        }
    }

    private static void require(Reply expected, CompletableFuture<Bytes> reply) throws Exception {
        Reply found = Reply.decode(reply.get());
        if (!found.equals(expected)) {
            throw new IllegalStateException("expected " + expected + ", found " + found);
        }
    }
}
