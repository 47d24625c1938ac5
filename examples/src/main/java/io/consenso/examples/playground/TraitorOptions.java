// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.playground;

import io.consenso.PeerId;
import io.consenso.examples.playground.internal.run.Names;
import java.util.List;
import org.jspecify.annotations.NullUnmarked;
import picocli.CommandLine.Option;

/** Selects the traitors. */
@NullUnmarked // picocli fills the fields
final class TraitorOptions {
    private static final int TRAITORS_MAX = 3;

    @Option(names = "--m", defaultValue = "1", description = "Number of traitors or crashes to tolerate; 1 by default.")
    private int m;

    @Option(
            names = "--traitors",
            paramLabel = "P,P,...",
            description = "Traitors. They send the opposite of the truth to processes with an even number.")
    private String traitors;

    int max() {
        if (m < 0 || m > TRAITORS_MAX) {
            throw new IllegalArgumentException("--m is from 0 to " + TRAITORS_MAX + ", not " + m);
        }
        return m;
    }

    /** Returns the selected traitors among these processes. */
    List<PeerId> all(List<PeerId> peers) {
        List<PeerId> all = traitors == null ? List.of() : Names.parseAll("--traitors", traitors);
        Names.check("--traitors", all, peers);
        return all;
    }
}
