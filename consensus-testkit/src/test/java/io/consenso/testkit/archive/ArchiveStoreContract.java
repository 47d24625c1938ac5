// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.spi.ArchiveStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What an archive needs of every store. */
public abstract class ArchiveStoreContract {
    protected ArchiveStore store;

    /** Returns an empty store, which the test closes. */
    protected abstract ArchiveStore newStore() throws Exception;

    @BeforeEach
    protected void openStore() throws Exception {
        store = newStore();
    }

    @AfterEach
    protected void closeStore() throws IOException {
        if (store != null) {
            store.close();
        }
    }

    @Test
    protected void storesReplacesAndDeletes() throws IOException {
        assertThat(store.get("a/b")).isEmpty();
        byte[] large = new byte[5 << 20];
        new Random(1).nextBytes(large);
        for (Bytes content : List.of(Bytes.wrap(large).slice(3), Bytes.EMPTY, Bytes.ofUtf8("x"))) {
            store.put("a/b", content);
            assertThat(store.get("a/b")).contains(content);
        }
        store.delete("a/b");
        store.delete("a/b");
        assertThat(store.get("a/b")).isEmpty();
        assertThat(store.list("", "", 10)).isEmpty();
    }

    @Test
    protected void listsFromAnyPlace() throws IOException {
        assertListings(
                List.of("g/1/1/a", "g/1/1/b", "g/1/3/a", "g/3/1/a", "h/kv.0_1", "h/kv_1"),
                List.of("", "g/", "g/1/", "h/kv", "x/"),
                List.of("", "g/", "g/1/1/a", "g/1/2/z", "g/2/9/z", "h/kv", "z"));
    }

    /** The format does not rely on this, because some servers sort folder by folder. */
    @Test
    protected void sortsFoldersWithTheirSlash() throws IOException {
        assertListings(List.of("a-1/x", "a.1", "a/x", "a0/x"), List.of("", "a"), List.of("", "a", "a.1", "a/x"));
    }

    private void assertListings(List<String> keys, List<String> prefixes, List<String> afters) throws IOException {
        for (String key : keys) {
            store.put(key, Bytes.ofUtf8(key));
        }
        for (String prefix : prefixes) {
            for (String after : afters) {
                for (int count : List.of(1, 3, 100)) {
                    assertThat(store.list(prefix, after, count))
                            .as("%s of '%s' after '%s'", count, prefix, after)
                            .isEqualTo(keys.stream()
                                    .filter(key -> key.startsWith(prefix) && key.compareTo(after) > 0)
                                    .limit(count)
                                    .toList());
                }
            }
        }
    }

    @Test
    protected void threadsShareKeysAndFolders() throws Exception {
        List<Bytes> contents = List.of(Bytes.ofUtf8("a".repeat(50_000)), Bytes.ofUtf8("b".repeat(9)));
        List<Callable<Boolean>> writers = new ArrayList<>();
        for (Bytes content : contents) {
            String own = "x/y/" + content.length();
            writers.add(() -> {
                for (int i = 0; i < 20; i++) {
                    store.put("shared", content);
                    assertThat(store.get("shared").orElseThrow()).isIn(contents);
                    store.put(own, content);
                    assertThat(store.list("x/", "", 9)).contains(own);
                    store.delete(own);
                }
                return true;
            });
        }
        ExecutorService threads = Executors.newFixedThreadPool(2);
        try {
            for (Future<Boolean> writer : threads.invokeAll(writers)) {
                writer.get();
            }
        } finally {
            threads.shutdownNow();
        }
    }
}
