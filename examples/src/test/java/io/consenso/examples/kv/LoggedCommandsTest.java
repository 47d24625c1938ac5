// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.cli.internal.log.KvText;
import io.consenso.examples.kv.internal.store.KvCommand;
import org.junit.jupiter.api.Test;

class LoggedCommandsTest {
    @Test
    void theCommandLineKnowsEveryLoggedOperation() {
        for (KvCommand.Op op : KvCommand.Op.values()) {
            if (!op.isRead()) {
                assertThat(KvText.of(new KvCommand(op).encode())).contains(op.name());
            }
        }
        Bytes increment = new KvCommand(KvCommand.Op.INCRBY, Bytes.ofUtf8("visits"), Bytes.ofLong(-3)).encode();
        assertThat(KvText.of(increment)).contains("INCRBY \"visits\" -3");
        assertThat(KvText.of(increment.slice(0, 4))).isEmpty();
    }
}
