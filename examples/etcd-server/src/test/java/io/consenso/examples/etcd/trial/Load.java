// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd.trial;

import static io.consenso.examples.etcd.trial.Calls.compact;
import static io.consenso.examples.etcd.trial.Calls.delete;
import static io.consenso.examples.etcd.trial.Calls.fill;
import static io.consenso.examples.etcd.trial.Calls.grant;
import static io.consenso.examples.etcd.trial.Calls.put;
import static io.consenso.examples.etcd.trial.Calls.range;
import static io.consenso.examples.etcd.trial.Calls.renew;
import static io.consenso.examples.etcd.trial.Calls.revoke;
import static io.consenso.examples.etcd.trial.Calls.txn;
import static io.consenso.examples.etcd.trial.Calls.whenUnchanged;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.consenso.PeerId;
import io.etcd.jetcd.api.RangeRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;

/** The clients of a trial that read, write and hold leases. They do not wait for answers, and choose any member. */
final class Load {
    /** The prefix of all keys. */
    static final String ALL = "k/";

    static final int LEASE_SECONDS_MAX = 4;

    private static final String MANY = "k/many/";
    private static final String LARGE = "k/large/";
    private static final int LEASES = 4;
    private static final int FILL = 128;
    private static final long LEASE_OF_MANY = LEASES + 1;

    private final SimulatedEtcd etcd;
    private final RandomGenerator random;
    private final Model model;
    private int values;
    private boolean isStopped;

    Load(SimulatedEtcd etcd) {
        this.etcd = etcd;
        random = etcd.simulation.random("load");
        model = etcd.oracle.model;
    }

    /** Many keys and large values are dear, so only some runs have them. */
    void start(Duration length) {
        int millis = (int) length.toMillis();
        sendAtRandom(40 << random.nextInt(3), 1 << random.nextInt(4));
        LongStream.rangeClosed(1, LEASES).forEach(this::hold);
        switch (random.nextInt(8)) {
            case 0, 1 -> later(random.nextInt(millis / 2), this::fillMany);
            case 2 -> later(random.nextInt(millis / 2), this::fillLarge);
            default -> {}
        }
    }

    void stop() {
        isStopped = true;
    }

    /** Returns one key or a prefix. */
    static String keys(RandomGenerator random) {
        return switch (random.nextInt(10)) {
            case 0, 1, 2 -> ALL;
            case 3, 4 -> "k/a/";
            case 5 -> "k/b/";
            case 6 -> MANY + (random.nextBoolean() ? "" : "99" + random.nextInt(10));
            default -> key(random);
        };
    }

    private static String key(RandomGenerator random) {
        return (random.nextBoolean() ? "k/a/" : "k/b/") + random.nextInt(4);
    }

    /** Returns a revision near the compacted one, near the newest one, or between them. */
    static long revision(RandomGenerator random, Model.State state) {
        long first = Math.max(1, state.compacted());
        return Math.max(
                1,
                switch (random.nextInt(3)) {
                    case 0 -> first + random.nextInt(-1, 2);
                    case 1 -> state.revision() + random.nextInt(-3, 3);
                    default -> random.nextLong(first, state.revision() + 1);
                });
    }

    private void sendAtRandom(int pauseMillisMax, int compactionsPerCent) {
        later(random.nextInt(3) == 0 ? 0 : random.nextInt(pauseMillisMax), () -> {
            Message request = random.nextInt(100) < compactionsPerCent ? compact(revision()) : request();
            // A read right behind an answer finds a member that answers from an old state.
            send(request, () -> {
                if (random.nextInt(5) == 0) {
                    send(read(), () -> {});
                }
            });
            sendAtRandom(pauseMillisMax, compactionsPerCent);
        });
    }

    private Message request() {
        String key = key(random);
        return switch (random.nextInt(14)) {
            case 0, 1, 2 ->
                put(key, value()).toBuilder().setPrevKv(random.nextBoolean()).build();
            case 3, 4 -> put(key, value(), random.nextInt(1, LEASES + 1));
            case 5 -> delete(key).toBuilder().setPrevKv(random.nextBoolean()).build();
            case 6 ->
                delete(key.substring(0, 4)).toBuilder()
                        .setPrevKv(random.nextBoolean())
                        .build();
            case 7, 8 ->
                whenUnchanged(
                        key,
                        model.changedAt(ByteString.copyFromUtf8(key)),
                        random.nextInt(4) == 0 ? delete(key) : put(key, value()));
            case 9 -> txn(put("k/b/1", value()), delete("k/a/"), put("k/b/0", value()), range(key, 0));
            case 10 -> txn(put(key, value()), range(key, revision()));
            default -> read();
        };
    }

    private RangeRequest read() {
        return range(keys(random), random.nextInt(3) == 0 ? revision() : 0).toBuilder()
                .setLimit(random.nextInt(1, 12))
                .setSerializable(random.nextInt(6) == 0)
                .build();
    }

    /** Grants a lease and renews it for a while. Then it revokes or abandons the lease, and starts again with the same id. */
    private void hold(long lease) {
        int seconds = random.nextInt(2, LEASE_SECONDS_MAX + 1);
        int millis = random.nextInt(1_000);
        later(millis, () -> send(grant(lease, seconds), () -> {}));
        for (int renewals = random.nextInt(6); renewals > 0; renewals--) {
            millis += random.nextInt(seconds * 700);
            later(millis, () -> send(renew(lease), () -> {}));
        }
        if (random.nextInt(3) == 0) {
            later(millis + random.nextInt(500), () -> send(revoke(lease), () -> hold(lease)));
        } else {
            later(millis + seconds * 1_000, () -> hold(lease));
        }
    }

    /** Writes more keys than one command deletes, and then deletes them while other requests use them. */
    private void fillMany() {
        long lease = random.nextBoolean() ? LEASE_OF_MANY : 0;
        int transactions = random.nextInt(6) == 0 ? 17 : 8;
        List<Message> steps = new ArrayList<>(List.of(grant(LEASE_OF_MANY, LEASE_SECONDS_MAX)));
        for (int i = 0; i < transactions; i++) {
            steps.add(fill(MANY, i * FILL, FILL, value(), lease));
        }
        sendInOrder(steps, () -> {
            if (lease != 0 && random.nextInt(3) == 0) {
                return;
            }
            PeerId member = member();
            Message deletion = lease != 0 ? revoke(lease) : delete(MANY);
            // The last keys in their order begin with 99.
            List<Message> followers = new ArrayList<>(List.of(
                    grant(LEASE_OF_MANY, 2),
                    put(MANY + 999, value(), lease),
                    put(MANY + 997, value()),
                    delete(MANY + 998),
                    delete(MANY),
                    txn(put(key(random), value()), range(MANY + 996, 0), range(MANY + 996, etcd.revision())),
                    compact(etcd.revision() + 1),
                    range(MANY + 995, 0)));
            followers.removeIf(_ -> random.nextInt(3) == 0);
            followers.add(0, deletion);
            followers.forEach(request -> send(member, request, () -> {}));
        });
    }

    /** Makes a revision whose previous values need fragments. */
    private void fillLarge() {
        String value = "x".repeat(420 << 10);
        sendInOrder(List.of(fill(LARGE, 0, 2, value, 0), fill(LARGE, 2, 2, value, 0), delete(LARGE)), () -> {});
    }

    /** Repeats each request until it has an answer. */
    private void sendInOrder(List<Message> requests, Runnable then) {
        if (requests.isEmpty()) {
            then.run();
            return;
        }
        CompletableFuture<Void> _ = etcd.send(member(), requests.getFirst())
                .thenAccept(isAnswered -> later(
                        isAnswered ? 0 : 300,
                        () -> sendInOrder(requests.subList(isAnswered ? 1 : 0, requests.size()), then)));
    }

    private void send(Message request, Runnable then) {
        send(member(), request, then);
    }

    private void send(PeerId member, Message request, Runnable then) {
        CompletableFuture<Void> _ = etcd.send(member, request).thenRun(() -> later(0, then));
    }

    private void later(int millis, Runnable action) {
        etcd.simulation.after(Duration.ofMillis(millis), () -> {
            if (!isStopped) {
                action.run();
            }
        });
    }

    private PeerId member() {
        return etcd.cluster.peers().get(random.nextInt(etcd.cluster.peers().size()));
    }

    private long revision() {
        return revision(random, model.state());
    }

    private String value() {
        return "v" + values++;
    }
}
