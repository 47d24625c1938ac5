// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.consenso.Bytes;
import io.consenso.spi.ArchiveStore;
import io.consenso.tests.fixtures.ArchiveStoreContract;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("process")
class S3StoreTest extends ArchiveStoreContract {
    private static S3Server server;

    @BeforeAll
    static void startServer(@TempDir Path directory) throws Exception {
        assumeTrue(S3Server.isInstalled() || System.getenv("CI") != null, "needs weed of SeaweedFS");
        server = new S3Server(directory);
        server.start();
    }

    @AfterAll
    static void stopServer() throws IOException {
        if (server != null) {
            server.close();
        }
    }

    @Override
    protected ArchiveStore newStore() {
        return ArchiveStore.open(server.location(UUID.randomUUID().toString()));
    }

    /** Does not run: SeaweedFS sorts folder by folder, and skips a folder if the listing starts after its bare name. */
    @Override
    protected void sortsFoldersWithTheirSlash() {}

    @Test
    void listsMoreKeysThanAPageHolds() throws IOException {
        List<String> keys =
                IntStream.range(1000, 2205).mapToObj(S3StoreTest::segment).toList();
        for (String key : keys) {
            store.put(key, Bytes.EMPTY);
        }
        assertThat(store.list("", "", Integer.MAX_VALUE)).isEqualTo(keys);
        assertThat(store.list("%2F+/", keys.get(3), 1102)).isEqualTo(keys.subList(4, 1106));
    }

    @Test
    void aListingPassesEmptiedFoldersAndStaysInItsPrefix() throws IOException {
        store.put("%2F+.0/" + segment(1000), Bytes.EMPTY);
        List<String> kept = new ArrayList<>();
        for (int index = 1000; index < 1500; index += 5) {
            store.put(segment(index), Bytes.EMPTY);
            if (index > 1200 && index % 70 < 15) {
                kept.add(segment(index));
            } else {
                store.delete(segment(index));
            }
        }
        for (int index = 1000; index < 1520; index += 7) {
            String after = index == 1000 ? "%2F+/" : segment(index);
            for (int count : List.of(1, 4, 32)) {
                assertThat(store.list("%2F+/", after, count))
                        .as("%s after %s", count, after)
                        .isEqualTo(kept.stream()
                                .filter(key -> key.compareTo(after) > 0)
                                .limit(count)
                                .toList());
            }
        }
    }

    /** Nests the keys as an archive does, below a name that needs escapes. */
    private static String segment(int index) {
        return "%2F+/" + index / 100 + "/" + index / 10 + "/" + index;
    }

    @Test
    void aMissingBucketIsNoEmptyArchive() throws IOException {
        try (ArchiveStore refused = ArchiveStore.open(server.location("a").replace(S3Server.BUCKET, "missing"))) {
            assertThatThrownBy(() -> refused.list("", "", 1)).hasMessageContaining("the bucket does not exist");
            assertThatThrownBy(() -> refused.get("key")).hasMessageContaining("the bucket does not exist");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "aws.accessKeyId," + S3Server.READER + ",access is denied",
        "aws.accessKeyId,test-stranger,refuses the credentials",
        "aws.secretAccessKey,test-mistake,refuses the credentials"
    })
    void aRefusalIsOneLineWithoutCredentials(String property, String value, String reason) throws IOException {
        String before = System.setProperty(property, value);
        try (ArchiveStore refused = ArchiveStore.open(server.location("a"))) {
            assertThatThrownBy(() -> refused.put("key", Bytes.wrap(new byte[4 << 20])))
                    .isInstanceOf(IOException.class)
                    .hasMessageMatching("cannot write s3://archives/a/key at .*" + reason + ".*")
                    .hasMessageNotContaining("test-");
        } finally {
            System.setProperty(property, before);
        }
    }
}
