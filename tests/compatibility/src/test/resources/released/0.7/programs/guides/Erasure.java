// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package guides;

import io.consenso.*;
import io.consenso.raft.Raft;
import io.consenso.runtime.*;
import io.consenso.storage.rocksdb.state.*;
import java.nio.charset.StandardCharsets;
import java.nio.file.*;

/** Erases deleted customers with the command line, and with Java. */
public class Erasure extends Local {
    static final String CONSOLE = """
            // block erase-personal-data-1
            """;

    /** A command adds a customer, or deletes one that exists. */
    static class Shop extends RocksStateMachine<String, Bytes, Long, Bytes> {
        static final Schema<String, Bytes, Long, Bytes> SCHEMA = Schema.of(Codec.UTF8, Codec.LONG);
        static final Table<String, Long> CUSTOMERS = Table.of("customers", String.class, Codec.LONG);

        Shop() {
            super(SCHEMA, CUSTOMERS);
        }

        @Override
        protected Long apply(String name, Tables tables, CommandContext<String, Bytes> context) {
            if (tables.get(CUSTOMERS, name).isPresent()) {
                tables.delete(CUSTOMERS, name);
                return 0L;
            }
            tables.put(CUSTOMERS, name, 1L);
            return 1L;
        }
    }

    public static void main(String[] args) throws Exception {
        try (Node node = node("shop");
                Replica replica = node.replica("shop")
                        .engine(Raft.engine())
                        .options(PATIENT)
                        .stateMachine(new Shop())
                        .start()) {
            ready(replica);
            String command = CONSOLE.substring("$ ".length(), CONSOLE.indexOf('\n'));
            boolean before = addAndDelete(replica, "Ada Lovelace");
            int code = quietly(() -> run(command.replace("node1:7000", "127.0.0.1:" + PORT)));
            System.out.println(
                    "erase-deleted: " + code + ", in the files: " + before + ", then " + isStored("Ada Lovelace"));

            before = addAndDelete(replica, "Grace Hopper");
            replica.admin().eraseDeleted().get();
            System.out.println("eraseDeleted, in the files: " + before + ", then " + isStored("Grace Hopper"));
        }
    }

    static boolean addAndDelete(Replica replica, String name) throws Exception {
        replica.typed(Shop.SCHEMA).propose(name).get();
        replica.typed(Shop.SCHEMA).propose(name).get();
        return isStored(name);
    }

    /** Searches again if the running node removes a file meanwhile. */
    static boolean isStored(String name) throws Exception {
        try (var files = Files.walk(Path.of("shop"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(name)) {
                    return true;
                }
            }
            return false;
        } catch (NoSuchFileException | java.io.UncheckedIOException removed) {
            return isStored(name);
        }
    }
}
