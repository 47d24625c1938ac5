// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.autopilot.WantedMembers;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class DnsProviderTest {
    @Test
    void parseFindsTheProvider() throws IOException {
        assertThat(WantedMembers.parse(" DNS: _kv._tcp.example.invalid\n")).isInstanceOf(DnsMembers.class);
        assertThatThrownBy(() -> WantedMembers.parse("dns:a b")).hasMessageContaining("a name in DNS");
    }
}
