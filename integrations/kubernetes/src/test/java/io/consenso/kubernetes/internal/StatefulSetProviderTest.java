// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.kubernetes.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.PeerId;
import io.consenso.autopilot.WantedMembers;
import java.io.IOException;
import java.util.Map;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

class StatefulSetProviderTest {
    private static final PeerId ANY = PeerId.of("any");

    private final StatefulSetProvider provider =
            new StatefulSetProvider((name, port) -> () -> Map.of(ANY, name + " at " + port));

    @Test
    void thePortInTheTextWins() throws IOException {
        assertThat(provider.open("kv", OptionalInt.of(1)).read()).containsValue("kv at 1");
        assertThat(provider.open("kv:2", OptionalInt.of(1)).read()).containsValue("kv at 2");
        assertThat(provider.open("kv : 3", OptionalInt.empty()).read()).containsValue("kv at 3");
    }

    @Test
    void parseFindsTheProviderWhichNeedsAPort() {
        assertThatThrownBy(() -> WantedMembers.parse("statefulset:kv"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("statefulset:NAME:7000");
    }
}
