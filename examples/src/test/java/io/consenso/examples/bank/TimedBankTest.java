// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.bank;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.raft.Raft;
import io.consenso.testkit.trial.Trial;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class TimedBankTest {
    /** Is closed in every other second of the commands' time. */
    static final class TimedBank extends Bank {
        @Override
        public Bytes apply(Command command) {
            boolean isClosed = command.timeMillis() / 1_000 % 2 == 0;
            return isClosed ? Bytes.ofUtf8("closed") : super.apply(command);
        }
    }

    @Test
    @Tag("long")
    void repliesMayDependOnTheTimeOfTheCommand() {
        Trial.of(Raft.engine(), TimedBank::new).workload(BankTest::request).run(10);
    }
}
