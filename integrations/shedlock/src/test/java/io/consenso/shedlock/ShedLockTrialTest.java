// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.shedlock;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.StateMachine;
import io.consenso.engine.EngineFactory;
import io.consenso.paxos.Paxos;
import io.consenso.raft.Raft;
import io.consenso.shedlock.LockReply.Outcome;
import io.consenso.testkit.trial.Trial;
import io.consenso.testkit.trial.Workload.Request;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("process")
class ShedLockTrialTest {
    private final LongAdder handOvers = new LongAdder();

    @Test
    void neverHasTwoHoldersWithRaft() {
        trial(Raft.engine()).run(5);
        assertThat(handOvers.sum()).isPositive();
    }

    @Test
    void neverHasTwoHoldersWithPaxos() {
        trial(Paxos.engine()).run(5);
        assertThat(handOvers.sum()).isPositive();
    }

    private Trial<Audited> trial(EngineFactory<?> engine) {
        return Trial.of(engine, Audited::new)
                .workload(ShedLockTrialTest::request)
                .always(
                        "never two holders within the lock time",
                        audited -> assertThat(audited.violation).isEmpty())
                .comparingWholeStates();
    }

    /** All requests have one key, because a command for any name makes the group forget old locks. */
    private static Request request(RandomGenerator random, int client) {
        String name = RandomCommands.name(random);
        return random.nextInt(5) == 0
                ? Request.query("", Bytes.ofUtf8(name))
                : Request.command("", RandomCommands.command(random, name));
    }

    private record Promise(long holder, long since, long until) {}

    /** Derives from the commands and their outcomes alone what each holder may rely on. */
    private final class Audited implements StateMachine {
        private final ShedLockMachine machine = new ShedLockMachine();
        private final Map<String, Promise> promises = new TreeMap<>();
        private String violation = "";

        @Override
        public Bytes apply(Command command) {
            Bytes reply = machine.apply(command);
            if (LockReply.decode(reply).orElseThrow().outcome() == Outcome.DONE) {
                audit(LockCommand.decode(command.payload()).orElseThrow(), command.timeMillis());
            }
            return reply;
        }

        private void audit(LockCommand done, long now) {
            long holder = done.holder().getLeastSignificantBits();
            Promise before = promises.getOrDefault(done.name(), new Promise(-1, 0, 0));
            boolean isRunning = now < before.until;
            boolean isOwn = before.holder == holder;
            if (done.verb() == LockCommand.Verb.LOCK ? isRunning && !isOwn : !isRunning || !isOwn) {
                violation = done + " succeeded at " + now + " after " + before;
            }
            handOvers.add(isOwn ? 0 : 1);
            promises.put(
                    done.name(),
                    done.verb() == LockCommand.Verb.UNLOCK
                            ? new Promise(-1, now, Math.min(before.until, before.since + done.millis()))
                            : new Promise(holder, now, now + done.millis()));
        }

        @Override
        public Bytes query(Bytes query) {
            return machine.query(query);
        }

        @Override
        public Snapshot snapshot() {
            Map<String, Promise> copy = new TreeMap<>(promises);
            Snapshot locks = machine.snapshot();
            return stream -> {
                DataOutputStream out = new DataOutputStream(stream);
                out.writeInt(copy.size());
                for (Map.Entry<String, Promise> entry : copy.entrySet()) {
                    out.writeUTF(entry.getKey());
                    out.writeLong(entry.getValue().holder);
                    out.writeLong(entry.getValue().since);
                    out.writeLong(entry.getValue().until);
                }
                locks.writeTo(out);
            };
        }

        @Override
        public void restore(InputStream stream) throws IOException {
            DataInputStream in = new DataInputStream(stream);
            promises.clear();
            for (int left = in.readInt(); left > 0; left--) {
                promises.put(in.readUTF(), new Promise(in.readLong(), in.readLong(), in.readLong()));
            }
            machine.restore(in);
        }
    }
}
