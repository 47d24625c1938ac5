// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.playground;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.Words;
import io.consenso.examples.playground.internal.algorithm.AgreementPlay;
import io.consenso.examples.playground.internal.algorithm.Generals;
import io.consenso.examples.playground.internal.algorithm.GeneralsKeys;
import io.consenso.examples.playground.internal.run.Names;
import io.consenso.examples.playground.internal.run.Play;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullUnmarked;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of the Byzantine generals. */
@NullUnmarked // picocli fills the fields
final class GeneralsOptions implements Algorithm.Options {
    @Mixin
    private TraitorOptions traitors;

    @Option(names = "--commander", defaultValue = "1", description = "The process that gives the order; 1 by default.")
    private String commander;

    @Option(names = "--order", defaultValue = "attack", description = "attack (default) or retreat.")
    private String order;

    private final int usualSize;
    private final boolean isSigned;

    GeneralsOptions(int usualSize, boolean isSigned) {
        this.usualSize = usualSize;
        this.isSigned = isSigned;
    }

    @Override
    public Play<?> play(CommonOptions common) {
        List<PeerId> peers = common.peers(usualSize, 2);
        PeerId commanding = Names.parse("--commander", commander);
        Names.check("--commander", List.of(commanding), peers);
        Generals generals = new Generals(
                peers,
                commanding,
                Bytes.ofUtf8(Words.keyword("--order", order, List.of("attack", "retreat"))),
                traitors.max(),
                traitors.all(peers),
                isSigned ? Optional.of(new GeneralsKeys(peers)) : Optional.empty());
        return new AgreementPlay<>(generals, peers, common.faults(), "m", traitors.max());
    }
}
