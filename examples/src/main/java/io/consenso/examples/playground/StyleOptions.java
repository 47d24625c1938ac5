// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.playground;

import io.consenso.PeerId;
import io.consenso.examples.playground.internal.run.Play;
import io.consenso.examples.playground.internal.style.ReplicationStyle;
import io.consenso.examples.playground.internal.style.StylePlay;
import java.util.List;
import org.jspecify.annotations.NullUnmarked;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of every style of replication. */
@NullUnmarked // picocli fills the fields
final class StyleOptions implements Algorithm.Options {
    private static final long FIRST_MILLIS = 300;

    @Option(
            names = "--requests",
            paramLabel = "P@MILLIS",
            description = "Processes that send a request, and when: 2@300,3@302; p2 and then p3 by default.")
    private String requests;

    @Mixin
    private Algorithm.EngineOption engine;

    private final ReplicationStyle style;

    StyleOptions(ReplicationStyle style) {
        this.style = style;
    }

    @Override
    public Play<?> play(CommonOptions common) {
        List<PeerId> peers = common.peers(3, 2);
        return new StylePlay(
                style,
                engine.protocol(),
                peers,
                MutexOptions.requests(requests, peers, common.timing(), FIRST_MILLIS),
                common.faults());
    }
}
