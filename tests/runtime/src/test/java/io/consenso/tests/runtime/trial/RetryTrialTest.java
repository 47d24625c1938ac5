// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.trial;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.CommandContext;
import io.consenso.ConsensusException;
import io.consenso.ConsensusException.Rejected;
import io.consenso.Schema;
import io.consenso.engine.EngineFactory;
import io.consenso.paxos.Paxos;
import io.consenso.raft.Raft;
import io.consenso.storage.rocksdb.state.RocksStateMachine;
import io.consenso.storage.rocksdb.state.Table;
import io.consenso.storage.rocksdb.state.Tables;
import io.consenso.testkit.history.Model;
import io.consenso.testkit.history.Operation;
import io.consenso.testkit.machine.RegisterMachine;
import io.consenso.testkit.trial.Trial;
import io.consenso.testkit.trial.TrialReport;
import io.consenso.testkit.trial.Workload;
import io.consenso.testkit.trial.Workload.Request;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests trials whose clients follow their replies and retry their commands. */
@Tag("slow")
class RetryTrialTest {
    private static final Schema<String, Bytes, Long, Bytes> SCHEMA = Schema.of(Codec.UTF8, Codec.LONG);
    private static final Table<String, Long> AMOUNTS = Table.of("amounts", String.class, Codec.LONG);
    private static final Table<String, Long> SEEN = Table.of("seen", String.class, Codec.LONG);
    private static final String ARRIVED_TWICE = "retried commands that arrived twice";

    /** Far more than any of the tests needs. */
    private static final int SEEDS_MAX = 30;

    /** The kinds of outcomes that clients have received. */
    private final Set<String> received = new HashSet<>();

    enum Keys {
        OF_THE_LIBRARY,
        NONE,
        IN_OWN_TABLE
    }

    /** A command is a key, a verb and a number. A hold replies with its id, which a capture needs. */
    static final class Payments extends RocksStateMachine<String, Bytes, Long, Bytes> {
        private final Keys keys;

        Payments(Keys keys) {
            super(SCHEMA, AMOUNTS, SEEN);
            this.keys = keys;
        }

        @Override
        protected Optional<String> idempotencyKey(String command, int version) {
            return keys == Keys.OF_THE_LIBRARY ? Optional.of(command.split(" ", -1)[0]) : Optional.empty();
        }

        @Override
        protected Long apply(String command, Tables tables, CommandContext<String, Bytes> context) {
            String[] words = command.split(" ", -1);
            Optional<Long> known = tables.get(SEEN, words[0]);
            if (known.isPresent()) {
                return known.get();
            }
            if (words[1].equals("hold") && context.command().seed() % 4 == 0) {
                // A retry has another seed, so it may succeed.
                throw new Rejected("TOO_EARLY", "not yet");
            }
            long reply = execute(words[1], Long.parseLong(words[2]), tables);
            if (keys == Keys.IN_OWN_TABLE) {
                tables.put(SEEN, words[0], reply);
            }
            return reply;
        }

        private static long execute(String verb, long number, Tables tables) {
            return switch (verb) {
                case "deposit" -> {
                    add(tables, "balance", number);
                    yield 0;
                }
                case "balance" -> add(tables, "balance", 0);
                case "hold" -> {
                    if (add(tables, "balance", -number) < 0) {
                        throw new Rejected("DECLINED", "too little money");
                    }
                    long id = add(tables, "holds", 1);
                    tables.put(AMOUNTS, "hold " + id, number);
                    yield id;
                }
                default -> {
                    long amount = tables.get(AMOUNTS, "hold " + number)
                            .orElseThrow(() -> new Rejected("NO_HOLD", "captured already"));
                    tables.delete(AMOUNTS, "hold " + number);
                    yield amount;
                }
            };
        }

        private static long add(Tables tables, String row, long amount) {
            long sum = tables.get(AMOUNTS, row).orElse(0L) + amount;
            tables.put(AMOUNTS, row, sum);
            return sum;
        }
    }

    /** Captures the holds that it has made. About half of its holds are declined. */
    private final class Shop implements Workload.SimulatedClient {
        private final List<Long> holds = new ArrayList<>();

        @Override
        public Request next(RandomGenerator random) {
            if (!holds.isEmpty() && random.nextBoolean()) {
                return command(random, "capture " + holds.getFirst());
            }
            return command(random, random.nextInt(3) == 0 ? "deposit 10" : "hold 10");
        }

        @Override
        public void replied(Request request, Bytes reply) {
            String[] words = SCHEMA.commands().decode(request.payload()).split(" ", -1);
            received.add(words[1]);
            if (words[1].equals("hold")) {
                holds.add(SCHEMA.replies().decode(reply));
            } else if (words[1].equals("capture")) {
                holds.remove(Long.valueOf(words[2]));
            }
        }

        @Override
        public void failed(Request request, ConsensusException failure) {
            String code = failure instanceof Rejected rejected ? rejected.code().orElseThrow() : "";
            received.add(code.isEmpty() ? failure.getClass().getSimpleName() : code);
            if (code.equals("NO_HOLD")) {
                holds.remove(Long.valueOf(request.payload().toUtf8().split(" ", -1)[2]));
            }
        }
    }

    /** The balance under deposits alone. It knows nothing of keys. */
    private static final class Balance implements Model<Long> {
        @Override
        public Long initial() {
            return 0L;
        }

        @Override
        public Step<Long> step(Long balance, Operation operation) {
            return operation.asked().toUtf8().contains("deposit")
                    ? Step.of(balance + 1, Bytes.ofLong(0))
                    : Step.of(balance, Bytes.ofLong(balance));
        }
    }

    private static Request command(RandomGenerator random, String text) {
        return Request.command("", SCHEMA, Long.toHexString(random.nextLong()) + " " + text);
    }

    private Trial<Payments> payments(EngineFactory<?> engine, Keys keys) {
        return Trial.of(engine, () -> new Payments(keys))
                .replicas(3)
                .clients(4)
                .faultyFor(Duration.ofSeconds(10))
                .workload(Workload.perClient(_ -> new Shop()))
                .retrying(_ -> true);
    }

    /** All deposits have the same reply, so only a later balance shows a second effect. */
    private Trial<Payments> deposits(Keys keys) {
        return payments(Raft.engine(), keys)
                .workload((random, _) -> command(random, random.nextInt(4) == 0 ? "balance 0" : "deposit 1"))
                .retrying(command -> command.payload().toUtf8().contains("deposit"));
    }

    private static void passesWithDuplicates(Trial<?> trial, long duplicates) {
        long seen = 0;
        for (int seed = 1; seed <= SEEDS_MAX && seen < duplicates; seed++) {
            seen += trial.runOnce(seed).effects().getOrDefault(ARRIVED_TWICE, 0L);
        }
        assertThat(seen).isGreaterThanOrEqualTo(duplicates);
    }

    private static void fails(Trial<?> trial, String... message) {
        assertThatThrownBy(() -> passesWithDuplicates(trial, Long.MAX_VALUE)).hasMessageContainingAll(message);
    }

    @Test
    void keyedPaymentsPassWithRaft() {
        passesWithDuplicates(payments(Raft.engine(), Keys.OF_THE_LIBRARY), 10);
        assertThat(received).contains("hold", "capture", "DECLINED", "TOO_EARLY");
    }

    @Test
    void keyedPaymentsPassWithPaxos() {
        passesWithDuplicates(payments(Paxos.engine(), Keys.OF_THE_LIBRARY), 10);
        assertThat(received).contains("hold", "capture", "DECLINED", "TOO_EARLY");
    }

    @Test
    void keyedPaymentsPassInPartitions() {
        passesWithDuplicates(payments(Raft.engine(), Keys.OF_THE_LIBRARY).withPartitions(1), 1);
        assertThat(received).contains("capture");
    }

    @Test
    void paymentsWithoutKeysFail() {
        fails(payments(Raft.engine(), Keys.NONE), "a retry does not get the first outcome");
    }

    @Test
    void aKeyThatIsUndoneWithItsRejectionFails() {
        fails(payments(Raft.engine(), Keys.IN_OWN_TABLE), "rejected operation", "and accepted the same command");
    }

    @Test
    void aSecondEffectWithTheSameReplyIsNotLinearizable() {
        fails(deposits(Keys.NONE), "not linearizable");
    }

    @Test
    void aModelNeedsNoKeys() {
        passesWithDuplicates(deposits(Keys.OF_THE_LIBRARY).model(Balance::new), 3);
    }

    @Test
    void withoutRetriesAClientLearnsThatAnOutcomeIsUnknown() {
        Trial<Payments> trial = payments(Raft.engine(), Keys.NONE).retrying(_ -> false);
        for (int seed = 1; seed <= SEEDS_MAX && !received.contains("OutcomeUnknown"); seed++) {
            assertThat(trial.runOnce(seed).effects()).doesNotContainKey("retried commands");
        }
        assertThat(received).contains("OutcomeUnknown");
    }

    @Test
    void aSeedRepeatsItsRun() {
        // A command that is always rejected needs no key.
        Request rejected = Request.command("other", RegisterMachine.fail("other"));
        Trial<RegisterMachine> trial = Trial.of(Raft.engine(), RegisterMachine::new)
                .workload(Workload.perClient(_ -> new Workload.SimulatedClient() {
                    private int replies;

                    @Override
                    public Request next(RandomGenerator random) {
                        return random.nextInt(2 + replies % 3) == 0
                                ? Request.command("sum", RegisterMachine.add("sum", replies))
                                : rejected;
                    }

                    @Override
                    public void replied(Request request, Bytes reply) {
                        replies++;
                    }
                }))
                .retrying(rejected::equals);
        TrialReport first = trial.runOnce(1);
        assertThat(first.effects()).containsKey("retried commands");
        assertThat(trial.runOnce(1).traceHash()).isEqualTo(first.traceHash());
    }

    @Test
    void anExceptionOfAClientFailsTheRun() {
        Trial<RegisterMachine> trial = Trial.of(Raft.engine(), RegisterMachine::new)
                .workload(Workload.perClient(_ -> new Workload.SimulatedClient() {
                    @Override
                    public Request next(RandomGenerator random) {
                        return Request.command("", RegisterMachine.add("sum", 1));
                    }

                    @Override
                    public void replied(Request request, Bytes reply) {
                        throw new AssertionError("an unexpected reply");
                    }
                }));
        assertThatThrownBy(() -> trial.runOnce(1)).hasStackTraceContaining("an unexpected reply");
    }
}
