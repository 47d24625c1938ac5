// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.builds;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.CommandContext;
import io.consenso.ConsensusException;
import io.consenso.Schema;
import io.consenso.TypedStateMachine;
import io.consenso.raft.Raft;
import io.consenso.testkit.trial.ApplicationBuild;
import io.consenso.testkit.trial.ReleaseSamples;
import java.io.InputStream;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Fires the timers of a release sample at a later version. */
class SampleTimersTest {
    private static final Schema<String, Bytes, String, Bytes> SCHEMA = Schema.of(Codec.UTF8, Codec.UTF8);

    @Test
    void anOldTimerMayBeRejectedButMustNotFail(@TempDir Path directory) {
        var samples = ReleaseSamples.in(directory, Raft.engine());
        var bug = new IllegalStateException("no hall");
        samples.record("1.0", SCHEMA, ApplicationBuild.of(1, () -> new Seats(bug)), seats -> seats.propose("hold"));
        samples.verify(ApplicationBuild.of(2, () -> new Seats(new ConsensusException.Rejected("sold"))));
        assertThatThrownBy(() -> samples.verify(ApplicationBuild.of(2, () -> new Seats(bug))))
                .hasMessageContainingAll("a timer of version 1 fails", "no hall");
    }

    /** Its lease timer throws from version 2 on. */
    private static final class Seats extends TypedStateMachine<String, Bytes, String, Bytes> {
        private final RuntimeException thrown;
        private int version = 1;

        Seats(RuntimeException thrown) {
            super(SCHEMA);
            this.thrown = thrown;
        }

        @Override
        protected String apply(String command, CommandContext<String, Bytes> context) {
            if (command.equals("hold")) {
                context.schedule("reminder", context.timeMillis() + 1_000, "remind");
                context.scheduleLease("seat", 600_000, "expire");
            } else if (command.equals("expire") && version >= 2) {
                throw thrown;
            }
            return "";
        }

        @Override
        public void versionRaised(int raised) {
            version = raised;
        }

        @Override
        public Snapshot snapshot() {
            return _ -> {};
        }

        @Override
        public void restore(InputStream in) {}
    }
}
