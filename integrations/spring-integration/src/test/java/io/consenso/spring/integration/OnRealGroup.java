// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.integration;

import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Gives the tests of a class one group. */
@Tag("process")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
abstract class OnRealGroup {
    static CoordinationGroup group;

    @BeforeAll
    static void startGroup(@TempDir Path directory) throws Exception {
        group = new CoordinationGroup(directory);
    }

    @AfterEach
    void resetGroup() throws InterruptedException {
        group.reset();
    }

    @AfterAll
    static void stopGroup() throws Exception {
        group.close();
    }
}
