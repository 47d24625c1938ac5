// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.spi.Entry;
import io.consenso.spi.StateDisk;
import java.util.List;
import org.junit.jupiter.api.Test;

class GroupSpaceTest {
    @Test
    void movingGroupsShareOneAllowanceUntilThereIsSpaceAgain() {
        var reserve = new SpaceReserve();
        List<Entry> mebibyte = List.of(new Entry(1, 1, Entry.Kind.COMMANDS, Bytes.wrap(new byte[1 << 20])));
        for (int shortage = 0; shortage < 2; shortage++) {
            reserve.written(SpaceReserve.GRACE_BYTES);
            reserve.onSpaceCheck(false, new StateDisk() {});
            int admitted = 0;
            for (int group = 0; group < 256; group++) {
                var space = new GroupSpace(reserve, "group" + group);
                space.setWantsOtherVoters(true);
                space.setRefusing(true);
                admitted += space.tryAdmit(mebibyte) ? 1 : 0;
            }
            assertThat(admitted).isEqualTo(4);
            reserve.onSpaceCheck(true, new StateDisk() {});
        }
    }

    @Test
    void entriesWaitForAStateOnDiskOnlyAsFarAsTheDiskHasRoom() {
        assertThat(queued(true, 64 << 20, true, 0)).isEqualTo(4);
        assertThat(queued(true, -1, true, 0)).as("on a full disk").isEqualTo(1);
        assertThat(queued(true, 64 << 20, true, 1))
                .as("while the state keeps up")
                .isEqualTo(100);
        assertThat(queued(true, 64 << 20, false, 0))
                .as("while the state is held")
                .isEqualTo(100);
        assertThat(queued(true, 64L << 30, true, 0)).as("with much room").isEqualTo(100);
        assertThat(queued(false, 0, true, 0)).as("for a state in memory").isEqualTo(100);
    }

    /** Offers 100 entries of one mebibyte, and returns how many were taken. */
    private static int queued(boolean isOnDisk, long availableBytes, boolean isApplying, int appliedPerOffer) {
        var reserve = new SpaceReserve();
        reserve.measureAfter(0, new StateDisk() {
            @Override
            public long availableBytes() {
                return availableBytes;
            }
        });
        var space = new GroupSpace(reserve, "group");
        space.setHasStateOnDisk(isOnDisk);
        Bytes payload = Bytes.wrap(new byte[1 << 20]);
        int taken = 0;
        for (int offer = 0; offer < 100; offer++) {
            var entry = new Entry(taken + 1, 1, Entry.Kind.COMMANDS, payload);
            taken += space.tryQueue(List.of(entry), Math.max(0, offer * appliedPerOffer - 1), isApplying) ? 1 : 0;
        }
        return taken;
    }
}
