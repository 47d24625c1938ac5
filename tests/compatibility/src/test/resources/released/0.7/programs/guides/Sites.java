// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package guides;

import io.consenso.*;
import io.consenso.autopilot.*;
import io.consenso.examples.LocalCluster;
import io.consenso.raft.Raft;
import io.consenso.runtime.*;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.transport.netty.NettyTransport;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.*;
import java.util.concurrent.*;

/** Moves a group to its stand-bys in the first site. Then it loses that site, and the second one takes over. */
public class Sites extends Local {
    static final List<String> IDS = List.of("a", "b", "c", "d", "e", "f");
    static final List<String> EAST = IDS.subList(0, 3);
    static final List<String> WEST = IDS.subList(3, 6);
    static final List<String> HOSTS = List.of("one.east", "two.east", "three.east", "one.west", "two.west", "three.west");
    static final List<Integer> PORTS = LocalCluster.freePorts(6);

    static final String IN_THE_EAST = local("""
            // block standby-1
            """);
    static final String IN_THE_WEST = local("""
            // block standby-2
            """);
    static final String TAKE_OVER = local("""
            // block standby-3
            """);

    static final Map<String, Node> nodes = new TreeMap<>();
    static final Map<String, Replica> replicas = new TreeMap<>();
    static volatile String wanted = IN_THE_WEST;

    public static void main(String[] args) throws Exception {
        start(IDS, () -> WantedMembers.of(wanted).read());
        awaitRoles(WEST, EAST);
        wanted = IN_THE_EAST;
        awaitRoles(EAST, WEST);
        var deposit = new Payments.Pay("deposit", "ann", -100);
        for (String id : WEST) {
            replicas.get(id).typed(Keys.PAYMENTS).propose(deposit).get();
        }
        stop();

        System.out.println("take-over: " + quietly(Sites::takeOver));
        start(WEST, WantedMembers.of(IN_THE_WEST.lines().toList().get(1)));
        awaitRoles(WEST, List.of());
        System.out.println("the retry in the second site leaves "
                + replicas.get("d").typed(Keys.PAYMENTS).propose(deposit).get());

        start(List.of("a"), WantedMembers.of(IN_THE_EAST));
        await("a halts", () -> replicas.get("a").status().fault().isPresent());
        String problem = replicas.get("a").health().problem().orElseThrow();
        System.out.println("the old site stops: " + problem.contains("a take-over has ended the history of a"));
        stop();
    }

    /** Replaces the addresses of the guide by those of the loopback interface. */
    static String local(String text) {
        for (int i = 0; i < HOSTS.size(); i++) {
            text = text.replace(HOSTS.get(i) + ":7000", "127.0.0.1:" + PORTS.get(i));
        }
        return text;
    }

    static void start(List<String> ids, WantedMembers list) throws Exception {
        for (String id : ids) {
            PeerId self = PeerId.of(id);
            var address = new InetSocketAddress("127.0.0.1", PORTS.get(IDS.indexOf(id)));
            Node node = Node.start(NettyTransport.bind(self, Map.of(self, address)), RocksStorage.at(Path.of(id)));
            nodes.put(id, node);
            var builder = node.replica("ledger").engine(Raft.engine()).options(PATIENT).stateMachine(new Payments());
            replicas.put(id, Autopilot.start(builder, list).replica());
        }
    }

    static void stop() throws Exception {
        for (Node node : nodes.values()) {
            node.close();
        }
        nodes.clear();
        replicas.clear();
    }

    static void awaitRoles(List<String> voters, List<String> standbys) throws Exception {
        String roles = "voters: " + voters + ", stand-bys: " + standbys;
        for (Replica replica : replicas.values()) {
            await(roles, () -> {
                Membership now = replica.status().membership();
                return now.change().isEmpty()
                        && roles.equals("voters: " + now.voters() + ", stand-bys: " + now.learners());
            });
            ready(replica);
        }
        System.out.println(roles);
    }

    /** Runs the command on all stand-bys at the same time, and returns the exit codes. */
    static List<Integer> takeOver() throws Exception {
        List<FutureTask<Integer>> commands = new ArrayList<>();
        for (String id : WEST) {
            var command = new FutureTask<>(() -> run(TAKE_OVER.strip().replace("/var/lib/ledger", id) + " --yes"));
            commands.add(command);
            new Thread(command).start();
        }
        List<Integer> codes = new ArrayList<>();
        for (var command : commands) {
            codes.add(command.get());
        }
        return codes;
    }
}
