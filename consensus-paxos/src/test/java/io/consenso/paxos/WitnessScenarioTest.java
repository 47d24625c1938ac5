// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos;

import io.consenso.paxos.internal.wire.Message;
import io.consenso.testkit.WitnessContract;
import java.util.Set;

/** Tests groups in which n1 and n2 store the commands and n3 is a witness. */
class WitnessScenarioTest extends WitnessContract<Message> {
    WitnessScenarioTest() {
        super(PaxosClusters.withWitnesses(3, Set.of(3)), PaxosClusters.OPTIONS.electionTimeout());
    }
}
