// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.detector;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.PeerId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Compares how often both detectors are wrong if they need the same average time to notice a crash: the quality of
 * service of Chen, Toueg and Aguilera (2000). The fixed timeout is the mean detection time of the phi detector for the
 * same arrivals.
 */
class DetectorAccuracyTest {
    private static final PeerId PEER = PeerId.of("p1");
    private static final Duration INTERVAL = Duration.ofMillis(100);
    private static final int HEARTBEATS = 200_000;
    private static final double LOSS = 0.01;

    /** Mistakes per 1,000 heartbeats, and the mean time from the last heartbeat to the suspicion in milliseconds. */
    private record Quality(double mistakes, double detectionMillis) {}

    /**
     * Returns the arrival times of heartbeats that are sent every 100 ms. The delay is 5 ms plus an exponential part
     * with the current mean. Some heartbeats are lost, and none overtakes another.
     */
    private static long[] arrivals(long seed, double... meanMillisInTurns) {
        SplittableRandom random = new SplittableRandom(seed);
        List<Long> arrivals = new ArrayList<>();
        long last = 0;
        for (int heartbeat = 0; heartbeat < HEARTBEATS; heartbeat++) {
            double mean = meanMillisInTurns[heartbeat / 5_000 % meanMillisInTurns.length];
            double delayMillis = 5 - mean * Math.log(1 - random.nextDouble());
            if (random.nextDouble() >= LOSS) {
                last = Math.max(last + 1, heartbeat * INTERVAL.toNanos() + (long) (delayMillis * 1e6));
                arrivals.add(last);
            }
        }
        return arrivals.stream().mapToLong(Long::longValue).toArray();
    }

    private static Quality measure(FailureDetector detector, long[] arrivals) {
        int mistakes = 0;
        double detection = 0;
        for (long arrival : arrivals) {
            mistakes += detector.isSuspected(PEER, arrival) ? 1 : 0;
            detector.heard(PEER, arrival);
            detection += (detector.suspectedAtNanos(PEER) - arrival) / 1e6;
        }
        return new Quality(1_000.0 * mistakes / arrivals.length, detection / arrivals.length);
    }

    private static List<Quality> compare(String network, double threshold, double... meanMillisInTurns) {
        long[] arrivals = arrivals(1, meanMillisInTurns);
        Quality phi =
                measure(new PhiAccrualDetector(PhiAccrualOptions.of(INTERVAL).withThreshold(threshold)), arrivals);
        Quality fixed =
                measure(new HeartbeatDetector(Duration.ofNanos((long) (phi.detectionMillis() * 1e6))), arrivals);
        System.out.printf(
                Locale.ROOT,
                "%-28s phi %4.1f: noticed after %6.1f ms, mistakes per 1,000 heartbeats: phi %6.2f, fixed timeout %6.2f%n",
                network,
                threshold,
                phi.detectionMillis(),
                phi.mistakes(),
                fixed.mistakes());
        return List.of(phi, fixed);
    }

    @Tag("long")
    @Test
    void onASteadyNetworkNeitherIsMuchBetter() {
        for (double threshold : new double[] {1, 3, 8}) {
            List<Quality> both = compare("steady, 20 ms", threshold, 20);
            assertThat(both.get(0).mistakes())
                    .isBetween(both.get(1).mistakes() / 3, both.get(1).mistakes() * 3 + 0.1);
        }
    }

    @Tag("long")
    @Test
    void onANetworkThatChangesPhiIsMistakenLessOften() {
        for (double threshold : new double[] {1, 3, 8}) {
            List<Quality> both = compare("changing, 5 ms and 80 ms", threshold, 5, 80);
            assertThat(both.get(0).mistakes()).isLessThan(both.get(1).mistakes());
            // At threshold 8, most mistakes follow a change of the delay, until phi has adapted. At 3, phi makes less
            // than half as many.
            assertThat(threshold == 3 && both.get(0).mistakes() > both.get(1).mistakes() / 2)
                    .isFalse();
        }
    }

    @Tag("long")
    @Test
    void waitingLongerMakesBothMistakenLessOften() {
        long[] arrivals = arrivals(2, 20);
        double[] phi = new double[4];
        double[] fixed = new double[4];
        for (int i = 0; i < 4; i++) {
            phi[i] = measure(
                            new PhiAccrualDetector(
                                    PhiAccrualOptions.of(INTERVAL).withThreshold(1 + 2 * i)),
                            arrivals)
                    .mistakes();
            fixed[i] = measure(new HeartbeatDetector(INTERVAL.plusMillis(20 + 60 * i)), arrivals)
                    .mistakes();
        }
        for (double[] mistakes : List.of(phi, fixed)) {
            assertThat(Arrays.stream(mistakes).boxed().toList())
                    .isSortedAccordingTo((one, next) -> Double.compare(next, one));
            assertThat(mistakes[0]).isGreaterThan(5 * mistakes[3]);
        }
    }
}
