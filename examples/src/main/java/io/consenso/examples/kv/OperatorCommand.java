// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv;

import io.consenso.ForeignText;
import io.consenso.cli.MemberText;
import io.consenso.examples.kv.internal.server.Verb;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullUnmarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisException;

/** Sends a Redis command of {@code Administration} to the client port of a node. */
@NullUnmarked // picocli fills the fields
@Command(mixinStandardHelpOptions = true, sortOptions = false)
abstract class OperatorCommand implements Callable<Integer> {
    private static final int CONNECT_MILLIS = 2_000;

    /** A new member needs the data first. */
    private static final int CHANGE_MILLIS = 600_000;

    @Option(names = "--at", required = true, description = "Any node of the cluster: host:port.")
    private InetSocketAddress at;

    /** Sends the command and returns the reply. */
    String send(int timeoutMillis, Verb verb, String... words) throws IOException {
        try (Jedis jedis = new Jedis(at.getHostString(), at.getPort(), CONNECT_MILLIS, timeoutMillis)) {
            Object reply = jedis.sendCommand(() -> verb.name().getBytes(StandardCharsets.UTF_8), words);
            return new String((byte[]) reply, StandardCharsets.UTF_8);
        } catch (JedisException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** Sends the command and prints the members. */
    Integer printMembers(Verb verb, String... words) throws IOException {
        send(CHANGE_MILLIS, verb, words).lines().map(ForeignText::line).forEach(System.out::println);
        return 0;
    }

    /** Hands leadership over. */
    @NullUnmarked // picocli fills the fields
    @Command(
            name = "transfer",
            description = {"Deprecated: use 'consenso transfer'.", "Hands leadership over to another node."})
    static final class Transfer extends OperatorCommand {
        @Parameters(paramLabel = "ID", description = "The node that should lead.")
        private String to;

        @Override
        public Integer call() throws IOException {
            send(CHANGE_MILLIS, Verb.TRANSFER, to);
            System.out.println(to + " leads");
            return 0;
        }
    }

    /** Lists the members. */
    @Command(
            name = "members",
            description = {"Deprecated: use 'consenso members'.", "Lists the members of the cluster."})
    static final class Show extends OperatorCommand {
        @Override
        public Integer call() throws IOException {
            return printMembers(Verb.MEMBERS);
        }
    }

    /** Adds a member. */
    @NullUnmarked // picocli fills the fields
    @Command(
            name = "add",
            description = {
                "Deprecated: use 'consenso add'.",
                "Adds a node that was started with --join, and waits until it votes."
            })
    static final class Add extends OperatorCommand {
        @Parameters(index = "0", paramLabel = "ID", description = "The new node.")
        private String id;

        @Parameters(index = "1", paramLabel = "ADDRESS", description = "Where it listens for the others: host:port.")
        private String address;

        @Option(names = "--witness", description = "The node only votes and was started with --witnesses=ID.")
        private boolean isWitness;

        @Override
        public Integer call() throws IOException {
            return printMembers(isWitness ? Verb.ADDWITNESS : Verb.ADDMEMBER, id, MemberText.address(address));
        }
    }

    /** Removes a member. */
    @NullUnmarked // picocli fills the fields
    @Command(
            name = "remove",
            description = {"Deprecated: use 'consenso remove'.", "Removes a node, which may be down."})
    static final class Remove extends OperatorCommand {
        @Parameters(paramLabel = "ID", description = "The node to remove.")
        private String id;

        @Option(names = "--force", description = "Begins although the nodes that run are no majority of the rest.")
        private boolean isForced;

        @Override
        public Integer call() throws IOException {
            return isForced ? printMembers(Verb.REMOVEMEMBER, id, "FORCE") : printMembers(Verb.REMOVEMEMBER, id);
        }
    }

    /** Replaces the lost disk of a member. */
    @NullUnmarked // picocli fills the fields
    @Command(
            name = "replace-disk",
            description = {
                "Deprecated: use 'consenso replace-disk'.",
                "Takes back a node that has lost its disk and was restarted with an empty directory."
            })
    static final class ReplaceDisk extends OperatorCommand {
        @Parameters(paramLabel = "ID", description = "The node with the empty directory.")
        private String id;

        @Override
        public Integer call() throws IOException {
            return printMembers(Verb.REPLACEDISK, id);
        }
    }
}
