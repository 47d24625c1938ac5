// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package app;

import app.Documents.Document;
import app.Documents.Found;
import app.Documents.Key;
import app.Documents.Put;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.consenso.Bytes;
import io.consenso.autopilot.WantedMembers;
import io.consenso.jackson2.Jackson2Codec;
import io.consenso.jackson3.Jackson3Codec;
import io.consenso.runtime.Replica;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** The work of one member. Each round is a new process, and reads back what all members wrote in the earlier rounds. */
final class Workload {
    private static final int ROUND = Integer.getInteger("round", 0);
    private static final int TEXT_BYTES = Integer.getInteger("bytes", 100);
    private static final int BURST = 20;

    @JsonIgnoreProperties(ignoreUnknown = true)
    record Lenient(int number) {}

    private Workload() {}

    /** Prints "done" after the checks. Then waits for the end of the input, because the others still need this member. */
    static void run(Replica... replicas) throws Exception {
        checkLookupsByName();
        for (Replica replica : replicas) {
            runRound(replica);
        }
        System.out.println("done");
        System.in.read();
    }

    /** Providers and annotations are found by the names of their classes, which relocation changes. */
    private static void checkLookupsByName() throws Exception {
        // Parsing loads the provider, but sends no query.
        WantedMembers.parse("dns:_app._tcp.example.invalid");
        requireRefusal(() -> Jackson2Codec.of(Lenient.class));
        requireRefusal(() -> Jackson3Codec.of(Lenient.class));
    }

    private static void runRound(Replica replica) throws Exception {
        replica.awaitReady(Duration.ofMinutes(3));
        String self = replica.node().self().toString();
        int first = ROUND * 2 * BURST;
        for (String author : List.of("a", "b", "c")) {
            read(replica, author, first);
        }
        write(replica, self, first);
        replica.checkpoint().get(1, TimeUnit.MINUTES);
        write(replica, self, first + BURST);
        read(replica, self, first + 2 * BURST);
    }

    private static void write(Replica replica, String author, int first) {
        List<CompletableFuture<Found>> replies = IntStream.range(first, first + BURST)
                .mapToObj(number -> new Key(author, number))
                .map(key -> replica.typed(Documents.SCHEMA).propose(new Put(key, document(key))))
                .toList();
        replies.forEach(reply -> require(reply.join().document().isEmpty(), "a command was applied twice"));
    }

    private static void read(Replica replica, String author, int count) {
        for (int number = 0; number < count; number++) {
            Key key = new Key(author, number);
            Found found = replica.typed(Documents.SCHEMA).query(key).join();
            require(found.document().equals(Optional.of(document(key))), key + " is missing or has changed");
        }
    }

    private static Document document(Key key) {
        return new Document(
                key.author().repeat(TEXT_BYTES), Instant.ofEpochSecond(key.number()), Bytes.ofLong(key.number()));
    }

    private static void requireRefusal(Runnable createCodec) {
        try {
            createCodec.run();
        } catch (IllegalArgumentException e) {
            require(e.toString().contains("ignoreUnknown"), e.toString());
            return;
        }
        throw new AssertionError("a codec accepts a type that drops unknown fields");
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new AssertionError(otherwise);
        }
    }
}
