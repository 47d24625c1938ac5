// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.examples.kv.internal.store.KvCommand;
import io.consenso.examples.kv.internal.store.KvCommand.Op;
import io.consenso.examples.kv.internal.store.KvCommand.SetMode;
import io.consenso.examples.kv.internal.store.KvCommand.SetMode.Condition;
import io.consenso.examples.kv.internal.store.Reply;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Expired keys leave the heap in small steps, but no reply and no snapshot shows those that are left. */
class ExpiredKeysTest {
    private static final Bytes ALWAYS = new SetMode(Condition.ALWAYS, false).encode();
    private static final KvCommand TICK = new KvCommand(Op.TICK);
    private static final int KEYS = 300;

    private final KvStore store = newStore();
    private long nowMillis;

    private static KvStore newStore() {
        KvStore created = new KvStore();
        created.versionRaised(KvCommand.VERSION);
        return created;
    }

    private static KvCommand command(Op op, Object... args) {
        return new KvCommand(
                op,
                Stream.of(args)
                        .map(arg -> switch (arg) {
                            case Bytes bytes -> bytes;
                            case Number number -> Bytes.ofLong(number.longValue());
                            default -> Bytes.ofUtf8(arg.toString());
                        })
                        .toList());
    }

    private Reply apply(KvStore target, KvCommand command) {
        return Reply.decode(target.apply(new Command(nowMillis + 1, 0, nowMillis, 0, command.encode())));
    }

    private static byte[] snapshot(KvStore source) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        source.snapshot().writeTo(out);
        return out.toByteArray();
    }

    private void storeKeysThatExpire(int count) {
        for (int i = 0; i < count; i++) {
            apply(store, command(Op.SET_UNTIL, 1_000, "quota:" + i, "1", ALWAYS));
        }
        nowMillis = 1_000;
    }

    @Test
    void aCommandRemovesFewKeysAndATickSomeHundred() {
        storeKeysThatExpire(5_000);
        long full = store.gauges().usedBytes();
        long keyBytes = full / 5_000;

        assertThat(apply(store, command(Op.DBSIZE))).isEqualTo(new Reply.Int(0));
        assertThat((full - store.gauges().usedBytes()) / keyBytes).isBetween(1L, 10L);
        apply(store, TICK);
        assertThat((full - store.gauges().usedBytes()) / keyBytes).isBetween(100L, 1_000L);
    }

    /** The limit on the size does not count expired keys, so the heap could otherwise have to hold twice the limit. */
    @Test
    void aWriteRemovesAsMuchAsItAdds() {
        storeKeysThatExpire(5_000);
        long full = store.gauges().usedBytes();
        apply(store, command(Op.LIMIT, full - 1));

        assertThat(apply(store, command(Op.SET, "large", "v".repeat(400_000)))).isEqualTo(Reply.Status.OK);
        assertThat(store.gauges().usedBytes()).isBetween(full - 10_000, full);
    }

    /** The second store removes all expired keys before each command, as a node with an earlier release does. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void replicasAgreeHoweverManyExpiredKeysTheyHaveRemoved(int seed) throws IOException {
        Random random = new Random(seed);
        KvStore eager = newStore();
        int differentHeaps = 0;
        for (int step = 0; step < 3_000; step++) {
            nowMillis += step % 300 == 250 ? 1_000 : random.nextInt(2);
            KvCommand next = step % 300 < 200
                    ? command(Op.SET_EXPIRING, 300 + random.nextInt(1_200), key(random), value(random), ALWAYS)
                    : anyCommand(random);
            for (int i = 0; i < 10; i++) {
                apply(eager, TICK);
            }
            assertThat(apply(store, next)).as("step %d: %s", step, next).isEqualTo(apply(eager, next));
            for (KvCommand query : List.of(command(Op.USAGE), command(Op.GET, key(random)))) {
                assertThat(store.query(query.encode())).isEqualTo(eager.query(query.encode()));
            }
            if (store.gauges().usedBytes() > eager.gauges().usedBytes() && differentHeaps++ % 10 == 0) {
                Bytes keys = command(Op.KEYS, "*").encode();
                assertThat(store.query(keys)).isEqualTo(eager.query(keys));
                byte[] written = snapshot(store);
                assertThat(written).isEqualTo(snapshot(eager));
                eager.restore(new ByteArrayInputStream(written));
            }
        }
        assertThat(differentHeaps).isGreaterThan(100);
    }

    private KvCommand anyCommand(Random random) {
        Bytes mode = new SetMode(List.of(Condition.values()).get(random.nextInt(4)), random.nextBoolean()).encode();
        String key = key(random);
        return switch (random.nextInt(18)) {
            case 0 -> command(Op.SET, key, value(random), mode, "7");
            case 1 -> command(Op.SET_KEEPING_TTL, key, value(random), mode, "7");
            case 2 -> command(Op.SET_UNTIL, nowMillis + random.nextInt(-50, 50), key, value(random), mode, "7");
            case 3 -> command(Op.SETNX, key, value(random));
            case 4 -> command(Op.GETDEL, key);
            case 5 -> command(Op.DEL, key, key(random));
            case 6 -> command(Op.INCRBY, key, 1);
            case 7 -> command(Op.APPEND, key, value(random));
            case 8 -> command(Op.MSET, key, value(random), key(random), value(random));
            case 9 -> command(Op.EXPIRE_IF, key, random.nextInt(500), Bytes.of((byte) (1 << random.nextInt(5))));
            case 10 -> command(Op.PERSIST, key);
            case 11 -> command(Op.TTL, key, 1);
            case 12 -> command(Op.LIMIT, random.nextBoolean() ? 0 : random.nextInt(200_000));
            case 13 -> command(random.nextBoolean() ? Op.EXISTS : Op.MGET, key, key(random));
            case 14 -> command(Op.STRLEN, key);
            case 15 -> random.nextInt(10) == 0 ? command(Op.SCAN, "*", random.nextInt(), 5) : command(Op.DIGEST);
            default ->
                command(
                        Op.TRANSACTION,
                        anyCommand(random).encode(),
                        command(Op.DBSIZE).encode());
        };
    }

    private static String key(Random random) {
        return "key" + random.nextInt(KEYS);
    }

    private static String value(Random random) {
        return random.nextInt(40) == 0 ? "v".repeat(9_000) : Integer.toString(random.nextInt(5, 9));
    }
}
