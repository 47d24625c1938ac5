// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.explore.check;

import io.consenso.lab.explore.fault.Nodes;
import io.consenso.testkit.simulation.CountedStorages;

/**
 * What is known about one group from its formation on. A restore or a recovery begins another history.
 *
 * @param number counted from 0
 * @param isRecovered whether it continues the log of the history before
 */
public record History(
        int number,
        Nodes founders,
        boolean isRecovered,
        Ledger ledger,
        ProtocolEvents events,
        CountedStorages counted) {}
