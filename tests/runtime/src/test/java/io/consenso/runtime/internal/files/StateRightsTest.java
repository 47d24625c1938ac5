// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.files;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.spi.StateDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StateRightsTest {
    /** A storage in memory puts the state into the temporary directory of all users. */
    @Test
    void theDirectoryOfAStateIsPrivate(@TempDir Path parent) throws IOException {
        Path state = parent.resolve("state");
        new StateFiles(state, new StateDisk() {}, new Random(1)).prepare();
        assertThat(Files.getPosixFilePermissions(state)).isEqualTo(PosixFilePermissions.fromString("rwx------"));
    }
}
