// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples;

import static io.consenso.tests.fixtures.AnyInput.checkText;

import java.util.List;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** Gives any text to the parser of the names of engines. */
class ProtocolProperties {
    @Property(tries = 200)
    void lists(@ForAll Random random) throws Exception {
        checkText(random, List.of("raft, Paxos", "both"), Protocol::allNamed);
    }
}
