// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.kubernetes;

import static io.consenso.kubernetes.RolloutGuard.SETTLE_NANOS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A letter stands for a pod: r is ready, d is down, - is absent; R and D are terminating. All have the revision old. */
class RolloutGuardTest {
    private final IOException silence = new IOException("no answer");

    @ParameterizedTest
    @CsvSource(textBlock = """
            drR,   2, true
            r-R,   2, true
            DrR,   2, true
            RrR,   2, true
            dRr,   1, true
            ddrrR, 4, true
            drrR,  3, true
            rrR,   2, false
            drrrR, 4, false
            ddR,   2, false
            RRR,   1, false
            DrR,   0, false
            rR,    1, false
            R,     0, false
            drr,   3, false
            '',    2, false
            """)
    void anOutdatedPodWaitsIfTheMajorityNeedsIt(String pods, int ordinal, boolean waits) throws IOException {
        assertThat(new RolloutGuard(ordinal, false, 0)
                        .reasonToWait(rollout("new", pods), 0)
                        .isPresent())
                .isEqualTo(waits);
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            drrrrR, 5, true
            r-rrrR, 5, true
            RrrrrR, 5, true
            rrRrrd, 2, true
            ddrrrR, 5, true
            ddrrrD, 5, true
            drR,    2, true
            rrrrrR, 5, false
            Drrrrr, 0, false
            ddD,    2, false
            RRRRRR, 3, false
            drr,    5, false
            '',     5, false
            """)
    void withPartitionsAnOutdatedPodWaitsForAllOthers(String pods, int ordinal, boolean waits) throws IOException {
        assertThat(new RolloutGuard(ordinal, true, 0)
                        .reasonToWait(rollout("new", pods), 0)
                        .isPresent())
                .isEqualTo(waits);
    }

    @Test
    void withPartitionsTheWaitLastsUntilTheLastPodIsReady() throws IOException {
        RolloutGuard guard = new RolloutGuard(5, true, 0);

        assertThat(guard.reasonToWait(rollout("new", "ddrrrR"), 0)).isPresent();
        assertThat(guard.reasonToWait(rollout("new", "rdrrrR"), 5 * SETTLE_NANOS))
                .contains("partitions may need it until the pods with the ordinals [1] are ready");
        assertThat(guard.reasonToWait(rollout("new", "rrrrrR"), 5 * SETTLE_NANOS))
                .isEmpty();
    }

    @Test
    void aPodThatIsDeletedOutsideARolloutStops() throws IOException {
        assertThat(new RolloutGuard(2, false, 0).reasonToWait(rollout("old", "drR"), 0))
                .isEmpty();
    }

    @Test
    void aChangeThatTheControllerHasNotRecordedCountsAsARollout() throws IOException {
        assertThat(new RolloutGuard(2, false, 0).reasonToWait(read(set(8, "old", 3), "drR"), 0))
                .isPresent();
    }

    @Test
    void theWaitSurvivesARollbackAnElectionAndASilentServer() throws IOException {
        RolloutGuard guard = holding(2, "drR");

        assertThat(guard.reasonToWait(silence, 5 * SETTLE_NANOS)).isPresent();
        assertThat(guard.reasonToWait(rollout("old", "drR"), 6 * SETTLE_NANOS)).isPresent();
        assertThat(guard.reasonToWait(rollout("old", "ddD"), 7 * SETTLE_NANOS - 1))
                .isPresent();
        assertThat(guard.reasonToWait(rollout("old", "rrR"), 7 * SETTLE_NANOS - 1))
                .isEmpty();
    }

    @Test
    void theWaitEndsWithTheMajorityOrTheGroup() throws IOException {
        assertThat(holding(2, "drR").reasonToWait(rollout("new", "ddD"), SETTLE_NANOS))
                .isEmpty();
        assertThat(holding(2, "drR").reasonToWait(rollout("new", ""), 1)).isEmpty();
        for (int status : List.of(401, 403, 404)) {
            assertThat(holding(2, "drR").reasonToWait(read(new Response(status, "", false, Optional.empty()), ""), 1))
                    .isEmpty();
        }
    }

    @Test
    void ofTwoPodsThatWaitForEachOtherTheHigherOneStops() throws IOException {
        assertThat(holding(1, "RRr").reasonToWait(rollout("new", "RRr"), SETTLE_NANOS))
                .isEmpty();
        assertThat(holding(0, "RRr").reasonToWait(rollout("new", "RRr"), SETTLE_NANOS))
                .isPresent();
    }

    @Test
    void aServerThatNeverAnswersDelaysTheStopOnlyBriefly() {
        RolloutGuard guard = new RolloutGuard(2, false, 0);

        assertThatIOException().isThrownBy(() -> read(new Response(500, "", false, Optional.empty()), ""));
        assertThat(guard.reasonToWait(silence, SETTLE_NANOS - 1)).contains("no answer");
        assertThat(guard.reasonToWait(silence, SETTLE_NANOS)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            rrr,    false, false
            drr,    true,  true
            r-r,    true,  true
            Rrr,    true,  true
            rrd,    false, false
            ddr,    false, true
            drrrr,  false, true
            drdrr,  true,  true
            rrrdd,  false, false
            ddd,    false, false
            '',     false, false
            """)
    void anUpgradeWaitsIfItsRolloutWouldStopANeededPod(String pods, boolean ofGroup, boolean ofPartitions)
            throws IOException {
        Rollout rollout = rollout("old", pods);

        assertThat(RolloutGuard.reasonNotToBegin(rollout, false).isPresent()).isEqualTo(ofGroup);
        assertThat(RolloutGuard.reasonNotToBegin(rollout, true).isPresent()).isEqualTo(ofPartitions);
    }

    private static RolloutGuard holding(int ordinal, String pods) throws IOException {
        RolloutGuard guard = new RolloutGuard(ordinal, false, 0);
        assertThat(guard.reasonToWait(rollout("new", pods), 0)).isPresent();
        return guard;
    }

    private static Rollout rollout(String revision, String pods) throws IOException {
        return read(set(7, revision, pods.length()), pods);
    }

    private static Rollout read(Response set, String pods) throws IOException {
        return Rollout.read(
                path -> path.equals("/apis/apps/v1/namespaces/shop/statefulsets/kv/status")
                        ? set
                        : pod(pods.charAt(Integer.parseInt(path.replace("/api/v1/namespaces/shop/pods/kv-", "")))),
                "shop",
                "kv");
    }

    private static Response set(int generation, String revision, int replicas) {
        return new Response(200, """
                {"metadata":{"generation":%s},"spec":{"replicas":%s,"template":{"spec":{}}},
                "status":{"observedGeneration":7,"replicas":9,"currentRevision":"old","updateRevision":"%s"}}
                """.formatted(generation, replicas, revision), false, Optional.empty());
    }

    private static Response pod(char letter) {
        String deleted = Character.isUpperCase(letter) ? "\"deletionTimestamp\":\"2026-01-01T00:00:00Z\"," : "";
        String ready = Character.toLowerCase(letter) == 'r' ? "True" : "False";
        return new Response(letter == '-' ? 404 : 200, """
                {"metadata":{%s"labels":{"controller-revision-hash":"old"}},"status":{"conditions":[
                {"type":"Ready","observedGeneration":1,"status":"%s"},{"type":"PodScheduled","status":"True"}]}}
                """.formatted(deleted, ready), false, Optional.empty());
    }
}
