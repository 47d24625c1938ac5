// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv.internal.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.examples.kv.internal.store.KvCommand.Op;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests what a node concludes from announcements. */
class TopologyTest {
    private static final ClusterNode A = new ClusterNode(PeerId.of("a"), "one", 1, 11);
    private static final ClusterNode B = new ClusterNode(PeerId.of("b"), "two", 2, 12);
    private static final ClusterNode C = new ClusterNode(PeerId.of("c"), "::1", 65_535, 13);

    private final Topology empty = new Topology(new Slots(4), A);

    private static Announcement leads(ClusterNode node, Map<Integer, Long> led) {
        return new Announcement(node, 4, Fullness.ROOM, led.keySet(), led);
    }

    @Test
    void theHighestEpochCountsAndNeighboursShareARange() {
        Topology topology =
                empty.after(List.of(leads(B, Map.of(0, 5L, 1, 5L, 2, 1L)), leads(C, Map.of(1, 4L, 2, 2L))), 0);
        assertThat(topology.ranges())
                .containsExactly(
                        new Topology.Range(0, 8_191, B),
                        new Topology.Range(8_192, 12_287, C),
                        new Topology.Range(12_288, 16_383, A));
        assertThat(topology.servedSlots()).isEqualTo(12_288);
    }

    @Test
    void onlyServedSlotsAreClaimedButAnElectionLeavesNoGap() {
        assertThat(empty.claimedRanges()).isEmpty();
        List<Announcement> own = List.of(leads(A, Map.of(0, 1L, 2, 1L)));
        Topology led = empty.after(List.of(leads(B, Map.of(3, 1L))), 0);
        assertThat(led.after(own, 1).claimedRanges())
                .containsExactly(new Topology.Range(0, 4_095, A), new Topology.Range(8_192, 16_383, A));
        assertThat(led.after(own, Topology.LEAD_NANOS + 1).claimedRanges())
                .containsExactly(new Topology.Range(0, 4_095, A), new Topology.Range(8_192, 12_287, A));
    }

    @Test
    void aFormerLeaderDoesNotSendClientsBackToAnOlderOne() {
        List<Announcement> stale = List.of(leads(A, Map.of()), leads(B, Map.of(0, 4L)));
        Topology led = empty.after(List.of(leads(A, Map.of(0, 5L))), 0);
        assertThat(led.after(stale, 1).master(0)).isEqualTo(A);
        assertThat(led.after(stale, Topology.LEAD_NANOS + 1).master(0))
                .as("after a restore")
                .isEqualTo(B);
    }

    @Test
    void noClientIsSentToANodeThatIsGone() {
        Topology topology = empty.after(List.of(leads(B, Map.of(0, 1L))), 0).after(List.of(), 1);
        assertThat(topology.master(0)).isEqualTo(A);
        assertThat(topology.nodes()).containsExactly(A);
        assertThat(topology.servedSlots()).isZero();
    }

    @Test
    void anAnnouncementSurvivesTheWireAndAPartOfItIsIgnored() {
        Announcement sent = new Announcement(C, 4, Fullness.OVERFULL, Set.of(1, 3), Map.of(3, 1L << 40));
        Bytes frame = sent.encode();
        assertThat(Announcement.decode(C.id(), frame)).hasValue(sent);
        for (int length = 0; length < frame.length(); length++) {
            assertThat(Announcement.decode(C.id(), frame.slice(0, length))).isEmpty();
        }
        assertThat(Announcement.decode(B.id(), leads(B, Map.of(4, 1L)).encode()))
                .isEmpty();
    }

    @Test
    void aTimeToLiveIsRefusedLaterThanAValue() {
        long limit = 100 << 20;
        assertThat(Fullness.of(limit, limit).refuses(Op.SET)).isFalse();
        assertThat(Fullness.of(limit + 1, limit).refuses(Op.SET)).isTrue();
        assertThat(Fullness.of(limit + 1, limit).refuses(Op.EXPIRE)).isFalse();
        assertThat(Fullness.of(2 * limit, limit).refuses(Op.EXPIRE)).isTrue();
        assertThat(Fullness.of(2 * limit, limit).refuses(Op.DEL)).isFalse();
        assertThat(List.of(Fullness.of(limit, 0), Fullness.of(limit, -1))).containsOnly(Fullness.ROOM);
    }
}
