// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests the messages about a node that has ended. */
class LaunchedNodeTest {
    @Test
    void aHintCanBePastedIntoAShell() {
        assertThat(LaunchedNode.commandLine(
                        "my tools/kv", List.of("node", "--peers=a=h:1,b=h:2", "--data=Ann's $disk")))
                .isEqualTo("'my tools/kv' node --peers=a=h:1,b=h:2 '--data=Ann'\\''s $disk'");
    }

    @Test
    void aKilledNodeIsNotExplainedByItsLastLogLine() {
        Optional<String> complaint = Optional.of("port 7001 is in use");
        assertThat(LaunchedNode.ending(137, complaint)).isEqualTo("was killed by signal 9");
        assertThat(LaunchedNode.ending(1, complaint)).isEqualTo("ended with exit code 1: port 7001 is in use");
        assertThat(LaunchedNode.ending(1, Optional.empty())).isEqualTo("ended with exit code 1");
    }
}
