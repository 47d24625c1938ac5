// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.kv;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.CommandContext;
import io.consenso.PeerId;
import io.consenso.Schema;
import io.consenso.autopilot.WantedMembers;
import io.consenso.examples.LocalProcess;
import io.consenso.examples.Protocol;
import io.consenso.partitions.Partitions;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.storage.rocksdb.state.RocksStateMachine;
import io.consenso.storage.rocksdb.state.Table;
import io.consenso.storage.rocksdb.state.TableIndex;
import io.consenso.storage.rocksdb.state.TableView;
import io.consenso.storage.rocksdb.state.Tables;
import io.consenso.transport.netty.NettyTransport;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** A member that stores albums of photos under random keys. It ends as soon as one of its replicas halts. */
public final class PhotoNode {
    static final String GROUP = "photos";
    static final Schema<Bytes, Long, Long, Bytes> SCHEMA =
            Schema.of(Codec.BYTES, Codec.LONG).withQueries(Codec.LONG);
    static final int PHOTOS_OF_ALBUM = 64;
    static final int PHOTO_BYTES = 4 << 10;

    /** Precedes the applied index of each replica. */
    static final String APPLIED = "applied: ";

    private static final Table<Long, Bytes> PHOTOS = Table.of("photos", Long.class, Codec.BYTES);
    private static final TableIndex<Long, Long, Bytes> BY_HASH =
            PHOTOS.index("hash", Long.class, photo -> photo.slice(0, Long.BYTES).toLong());

    private PhotoNode() {}

    /** The arguments are the id, the engine, the directory, the members, and the number of partitions or 0. */
    public static void main(String[] args) throws IOException, InterruptedException {
        LocalProcess.exitWithParent();
        Map<PeerId, InetSocketAddress> peers = new HashMap<>();
        for (String member : args[3].split(",", -1)) {
            String[] words = member.split("[=:]", -1);
            peers.put(
                    PeerId.of(words[0]),
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(words[2])));
        }
        try (Node node =
                Node.start(NettyTransport.bind(PeerId.of(args[0]), peers), RocksStorage.at(Path.of(args[2])))) {
            Supplier<Collection<Replica>> replicas = start(node, args);
            while (replicas.get().stream()
                    .allMatch(each -> each.status().fault().isEmpty())) {
                System.out.println(APPLIED
                        + replicas.get().stream()
                                .map(each -> each.status().appliedIndex())
                                .toList());
                TimeUnit.MILLISECONDS.sleep(100);
            }
            System.exit(1);
        }
    }

    private static Supplier<Collection<Replica>> start(Node node, String[] args) throws IOException {
        var engine = Protocol.named(args[1]).engine(Protocol.ELECTION_TIMEOUT);
        ReplicaOptions options = ReplicaOptions.builder().servesClients(true).build();
        int count = Integer.parseInt(args[4]);
        if (count == 0) {
            Replica replica = node.replica(GROUP)
                    .engine(engine)
                    .options(options)
                    .stateMachine(new Albums())
                    .start();
            return () -> List.of(replica);
        }
        Partitions partitions = Partitions.builder(GROUP)
                .partitions(count)
                .engine(engine)
                .options(options)
                .stateMachine(_ -> new Albums())
                .start(node, WantedMembers.of(args[3]));
        return () -> partitions.replicas().values();
    }

    /** Returns the command that stores an album. Its number alone is the command that deletes it. */
    static Bytes album(long number) {
        byte[] command = new byte[Long.BYTES + PHOTOS_OF_ALBUM * PHOTO_BYTES];
        new SplittableRandom(~number).nextBytes(command);
        return Bytes.wrap(ByteBuffer.wrap(command).putLong(number).array());
    }

    /** Commands can be repeated. A query returns how many photos an album has. */
    private static final class Albums extends RocksStateMachine<Bytes, Long, Long, Bytes> {
        Albums() {
            super(SCHEMA, List.of(PHOTOS), List.of(BY_HASH));
        }

        @Override
        protected Long apply(Bytes command, Tables tables, CommandContext<Bytes, Bytes> context) {
            long album = command.slice(0, Long.BYTES).toLong();
            var keys = new SplittableRandom(album);
            for (int i = 0; i < PHOTOS_OF_ALBUM; i++) {
                int from = Long.BYTES + i * PHOTO_BYTES;
                if (command.length() == Long.BYTES) {
                    tables.delete(PHOTOS, keys.nextLong());
                } else {
                    tables.put(PHOTOS, keys.nextLong(), command.slice(from, from + PHOTO_BYTES));
                }
            }
            return album;
        }

        @Override
        protected Long answer(Long album, TableView view) {
            var keys = new SplittableRandom(album);
            long found = 0;
            for (int i = 0; i < PHOTOS_OF_ALBUM; i++) {
                found += view.get(PHOTOS, keys.nextLong()).isPresent() ? 1 : 0;
            }
            return found;
        }
    }
}
