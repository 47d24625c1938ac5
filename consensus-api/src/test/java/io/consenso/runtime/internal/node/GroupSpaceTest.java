// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.spi.Entry;
import java.util.List;
import org.junit.jupiter.api.Test;

class GroupSpaceTest {
    @Test
    void movingGroupsShareOneAllowanceUntilThereIsSpaceAgain() {
        var reserve = new SpaceReserve();
        List<Entry> mebibyte = List.of(new Entry(1, 1, Entry.Kind.COMMANDS, Bytes.wrap(new byte[1 << 20])));
        for (int shortage = 0; shortage < 2; shortage++) {
            reserve.written(SpaceReserve.GRACE_BYTES);
            reserve.onSpaceCheck(false);
            int admitted = 0;
            for (int group = 0; group < 256; group++) {
                var space = new GroupSpace(reserve, "group" + group);
                space.setWantsOtherVoters(true);
                space.setRefusing(true);
                admitted += space.tryAdmit(mebibyte) ? 1 : 0;
            }
            assertThat(admitted).isEqualTo(4);
            reserve.onSpaceCheck(true);
        }
    }
}
