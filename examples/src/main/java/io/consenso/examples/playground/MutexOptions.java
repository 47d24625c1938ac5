// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.playground;

import io.consenso.PeerId;
import io.consenso.examples.playground.internal.algorithm.MutexKind;
import io.consenso.examples.playground.internal.algorithm.MutexLoad;
import io.consenso.examples.playground.internal.algorithm.MutexPlay;
import io.consenso.examples.playground.internal.run.Names;
import io.consenso.examples.playground.internal.run.PeerMoment;
import io.consenso.examples.playground.internal.run.Play;
import io.consenso.examples.playground.internal.run.Timing;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.NullUnmarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of every algorithm for mutual exclusion. */
@NullUnmarked // picocli fills the fields
abstract class MutexOptions implements Algorithm.Options {
    private static final Duration HOLD_MAX = Duration.ofSeconds(10);
    private static final long WARMING_MILLIS = 200;

    @Option(
            names = "--requests",
            paramLabel = "P@MILLIS",
            description = "Processes that send a request, and when: 2@10,3@12; p2 and then p3 by default.")
    private String requests;

    @Option(names = "--resource", defaultValue = "a", description = "Name of the resource; a by default.")
    private String resource;

    @Option(
            names = "--hold",
            paramLabel = "MILLIS",
            defaultValue = "10",
            description =
                    "How long each process holds the resource, in milliseconds or as in 1s; 10 by default, ten times as long with --net.")
    private Duration hold;

    private final long firstMillis;

    /** Creates options whose default first request is made at this simulated millisecond. */
    MutexOptions(long firstMillis) {
        this.firstMillis = firstMillis;
    }

    /** Returns the algorithm for these processes. */
    abstract MutexKind kind(List<PeerId> peers);

    @Override
    public final Play<?> play(CommonOptions common) {
        List<PeerId> peers = common.peers(3, 2);
        return new MutexPlay(kind(peers), load(peers, common.timing()), common.faults());
    }

    /** Returns the load for these processes. By default, two of them request the resource. */
    private MutexLoad load(List<PeerId> peers, Timing timing) {
        List<PeerMoment> asked = requests(requests, peers, timing, firstMillis);
        if (resource.isBlank()) {
            throw new IllegalArgumentException("--resource has a name");
        }
        if (hold.compareTo(HOLD_MAX) > 0) {
            throw new IllegalArgumentException(
                    "--hold is from 0 to " + HOLD_MAX.toMillis() + ", not " + hold.toMillis());
        }
        return new MutexLoad(peers, asked, resource, PeerMoment.millis("--hold", hold));
    }

    /** Returns the requests of the option {@code --requests}, or two requests without the option. */
    static List<PeerMoment> requests(@Nullable String text, List<PeerId> peers, Timing timing, long firstMillis) {
        List<PeerMoment> asked = text == null
                ? usual(peers, timing, firstMillis)
                : PeerMoment.parseAllNumbered("--requests", "milliseconds", text);
        Names.check("--requests", asked.stream().map(PeerMoment::peer).toList(), peers);
        return asked;
    }

    private static List<PeerMoment> usual(List<PeerId> peers, Timing timing, long firstMillis) {
        List<PeerId> last = peers.subList(peers.size() > 2 ? 1 : 0, peers.size() > 2 ? 3 : 2);
        long at = timing.millis(firstMillis) + (timing.isReal() ? WARMING_MILLIS : 0);
        return List.of(
                new PeerMoment(last.get(0), OptionalLong.of(at)),
                new PeerMoment(last.get(1), OptionalLong.of(at + timing.millis(2))));
    }
}
