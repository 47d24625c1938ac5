// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package documented.tests.processes.migration;

import static org.assertj.core.api.Assertions.*;

import documented.tests.processes.migration.JobQueue.*;
import documented.tests.processes.migration.ReleasedJobQueue.Add;
import io.consenso.raft.Raft;
import io.consenso.storage.rocksdb.state.TableView;
import io.consenso.testkit.trial.*;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

class JobQueueTest {
    // block build/change-your-application.md HELD_BACK =

    // block reference/release-samples.md ReleaseSamples.in
    // with Path.of("src => Path.of(System.getProperty("root"), "tests/processes/src

    @Test
    void bytes() {
        // block build/change-your-application.md .isEqualTo(ReleasedJobQueue.SCHEMA
    }

    @Test
    void aNewField() {
        // block build/change-your-application.md jobs.upgrade(
    }

    @Test
    void aTrialOfTheUpgrade() {
        var engine = Raft.engine();
        // block build/change-your-application.md Trial.ofUpgrade
    }
}
