// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.service;

import io.consenso.Bytes;
import io.consenso.coordination.service.internal.state.CountersAndMaps;
import io.consenso.coordination.service.proto.ChangeCounter;
import io.consenso.coordination.service.proto.ChangeEntry;
import io.consenso.coordination.service.proto.CoordinationCommand;
import io.consenso.coordination.service.proto.Enter;
import io.consenso.coordination.service.proto.Expire;
import io.consenso.coordination.service.proto.KeepAlive;
import io.consenso.coordination.service.proto.Leave;
import io.consenso.coordination.service.proto.QueueKind;
import io.consenso.coordination.service.proto.RequestName;
import io.consenso.coordination.service.proto.RequestPlace;
import java.util.random.RandomGenerator;

/** Creates the commands that a client sends. */
final class Commands {
    private Commands() {}

    static CoordinationCommand enter(
            long client, QueueKind kind, String name, long request, int permits, int capacity) {
        return enter(client, kind, name, request, permits, capacity, false);
    }

    static CoordinationCommand enter(
            long client, QueueKind kind, String name, long request, int permits, int capacity, boolean noWait) {
        return CoordinationCommand.newBuilder()
                .setClient(client)
                .setEnter(Enter.newBuilder()
                        .setKind(kind)
                        .setName(name)
                        .setRequest(RequestName.newBuilder().setClient(client).setNumber(request))
                        .setOwner("owner " + request)
                        .setPermits(permits)
                        .setCapacity(capacity)
                        .setNoWait(noWait)
                        .setTtlMillis(1_000))
                .build();
    }

    static CoordinationCommand leave(long client, QueueKind kind, String name, long request) {
        return CoordinationCommand.newBuilder()
                .setClient(client)
                .setLeave(Leave.newBuilder()
                        .addPlaces(RequestPlace.newBuilder()
                                .setKind(kind)
                                .setName(name)
                                .setRequest(RequestName.newBuilder()
                                        .setClient(client)
                                        .setNumber(request))))
                .build();
    }

    static CoordinationCommand expire(long client, long lastHeard) {
        return CoordinationCommand.newBuilder()
                .setExpire(Expire.newBuilder().setClient(client).setLastHeard(lastHeard))
                .build();
    }

    static CoordinationCommand keepAlive(long client) {
        return CoordinationCommand.newBuilder()
                .setClient(client)
                .setKeepAlive(KeepAlive.getDefaultInstance())
                .build();
    }

    static CoordinationCommand add(String counter, long delta) {
        return CoordinationCommand.newBuilder()
                .setChangeCounter(ChangeCounter.newBuilder().setName(counter).setOperand(delta))
                .build();
    }

    static CoordinationCommand put(String map, String key, String value) {
        return CoordinationCommand.newBuilder()
                .setChangeEntry(ChangeEntry.newBuilder()
                        .setMap(map)
                        .setKey(key)
                        .setValue(CountersAndMaps.toByteString(Bytes.ofUtf8(value))))
                .build();
    }

    /** Returns a random command. There are few names, so commands often use the same one. */
    static CoordinationCommand draw(RandomGenerator random) {
        int number = random.nextInt(2);
        String name = "name " + number;
        // Half of all requests are for several permits, so that an expiry often leads to grants for two names.
        QueueKind kind = random.nextBoolean() ? QueueKind.SEMAPHORE : QueueKind.forNumber(random.nextInt(5));
        long client = random.nextInt(1, 5);
        // Each request id belongs to one name.
        long request = 100L * kind.getNumber() + 10L * number + random.nextInt(10);
        int capacity = kind == QueueKind.LOCK || kind == QueueKind.LEADER_LATCH ? 1 : 3;
        int permits = kind == QueueKind.READ_WRITE_LOCK || kind == QueueKind.SEMAPHORE ? random.nextInt(1, 4) : 1;
        return switch (random.nextInt(12)) {
            case 0, 1, 2 -> enter(client, kind, name, request, permits, capacity);
            case 3 -> enter(client, kind, name, request, permits, random.nextInt(5), true);
            case 4, 5, 6 -> leave(client, kind, name, request);
            case 7 -> expire(client, random.nextInt(200));
            case 8 -> keepAlive(client);
            case 9 -> add(name, random.nextInt(-2, 3));
            case 10 ->
                CoordinationCommand.newBuilder()
                        .setChangeEntry(ChangeEntry.newBuilder()
                                .setMap(name)
                                .setKey("key " + random.nextInt(3))
                                .setExpectedVersion(random.nextInt(3)))
                        .build();
            default -> put(name, "key " + random.nextInt(3), "value " + random.nextInt(5));
        };
    }
}
