// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.coordination.service.proto.CoordinationQuery;
import io.consenso.coordination.service.proto.CoordinationReply;
import io.consenso.coordination.service.proto.KeysQuery;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests how a map lists and counts its keys. */
class SharedMapTest {
    private static final List<String> LETTERS = List.of("a", "b", "\0", "\uFFFF", "\uD83D\uDE00");

    private final OneLog log = new OneLog();
    private final Coordination client = log.open("a");
    private final SharedMap map = client.map("map");

    @AfterEach
    void close() {
        log.close();
    }

    private static String text(RandomGenerator random, int lengthMax) {
        StringBuilder text = new StringBuilder();
        random.ints(random.nextInt(lengthMax + 1), 0, LETTERS.size()).forEach(i -> text.append(LETTERS.get(i)));
        return text.toString();
    }

    @Test
    void pagesAndCountsAgreeWithASortedSet() {
        RandomGenerator random = new SplittableRandom(1);
        TreeSet<String> keys = new TreeSet<>();
        log.await(() -> client.map("map2").put("a", Bytes.EMPTY));
        for (int step = 0; step < 500; step++) {
            String prefix = text(random, 2);
            String after = text(random, 3);
            int limit = 1 + random.nextInt(5);
            List<String> matching =
                    keys.stream().filter(key -> key.startsWith(prefix)).toList();
            List<String> later =
                    matching.stream().filter(key -> key.compareTo(after) > 0).toList();

            assertThat(log.<Integer>await(map::count)).isEqualTo(keys.size());
            assertThat(log.<Integer>await(() -> map.count(prefix))).isEqualTo(matching.size());
            assertThat(log.<List<String>>await(() -> map.keys(prefix, limit)))
                    .isEqualTo(matching.stream().limit(limit).toList());
            assertThat(log.<List<String>>await(() -> map.keysAfter(prefix, after, limit)))
                    .isEqualTo(later.stream().limit(limit).toList());

            String key = text(random, 3);
            if (keys.add(key)) {
                log.await(() -> map.put(key, Bytes.EMPTY));
            } else {
                keys.remove(key);
                log.await(() -> map.remove(key));
            }
        }
    }

    @Test
    void pagesContinueAfterAKeyThatWasRemoved() {
        List<String> keys = List.of("", "a", "b", "c", "d");
        keys.forEach(key -> log.await(() -> map.put(key, Bytes.EMPTY)));
        List<String> listed = new ArrayList<>();

        List<String> page = log.await(() -> map.keys("", 1));
        while (!page.isEmpty()) {
            String last = page.getFirst();
            listed.add(last);
            log.await(() -> map.remove(last));
            page = log.await(() -> map.keysAfter("", last, 1));
        }

        assertThat(listed).isEqualTo(keys);
    }

    @Test
    void aPageHasABound() throws IOException {
        for (int i = 0; i <= SharedMap.KEYS_MAX; i++) {
            String key = "key " + i;
            log.await(() -> map.put(key, Bytes.EMPTY));
        }
        CoordinationQuery unbounded = CoordinationQuery.newBuilder()
                .setKeys(KeysQuery.newBuilder().setMap("map").setLimit(-1))
                .build();

        Bytes reply = log.machine.query(Bytes.wrap(unbounded.toByteArray()));

        assertThat(CoordinationReply.parseFrom(reply.toArray()).getKeys().getKeysCount())
                .isEqualTo(SharedMap.KEYS_MAX);
        for (int limit : new int[] {-1, 0, SharedMap.KEYS_MAX + 1}) {
            assertThatThrownBy(() -> map.keys("", limit))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("between 1 and 1000");
        }
    }
}
