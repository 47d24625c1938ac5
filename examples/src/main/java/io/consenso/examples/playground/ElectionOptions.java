// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.playground;

import io.consenso.PeerId;
import io.consenso.examples.playground.internal.algorithm.ElectionKind;
import io.consenso.examples.playground.internal.algorithm.ElectionPlay;
import io.consenso.examples.playground.internal.run.Names;
import io.consenso.examples.playground.internal.run.PeerMoment;
import io.consenso.examples.playground.internal.run.Play;
import java.util.List;
import org.jspecify.annotations.NullUnmarked;
import picocli.CommandLine.Option;

/** The options of every algorithm for leader election. */
@NullUnmarked // picocli fills the fields
abstract class ElectionOptions implements Algorithm.Options {
    @Option(
            names = "--resign",
            paramLabel = "P[@MILLIS]",
            description = "Processes that resign if they lead, and when: 5@100.")
    private String resign;

    private final int usualSize;

    /** Creates options whose default group has this size. */
    ElectionOptions(int usualSize) {
        this.usualSize = usualSize;
    }

    /** Returns the algorithm for these processes. */
    abstract ElectionKind kind(List<PeerId> peers);

    @Override
    public final Play<?> play(CommonOptions common) {
        List<PeerId> peers = common.peers(usualSize, 2);
        return new ElectionPlay(kind(peers), peers, common.faults(), resignations(peers));
    }

    private List<PeerMoment> resignations(List<PeerId> peers) {
        List<PeerMoment> all = resign == null ? List.of() : PeerMoment.parseAll("--resign", "milliseconds", resign);
        Names.check("--resign", all.stream().map(PeerMoment::peer).toList(), peers);
        return all;
    }
}
