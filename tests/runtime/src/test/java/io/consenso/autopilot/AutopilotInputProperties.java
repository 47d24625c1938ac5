// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.autopilot;

import static io.consenso.tests.fixtures.AnyInput.checkBytes;
import static io.consenso.tests.fixtures.AnyInput.checkText;

import com.google.protobuf.InvalidProtocolBufferException;
import io.consenso.autopilot.proto.ProcessState;
import java.util.List;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** Gives any input to the decoders of the autopilot. */
class AutopilotInputProperties {
    @Property(tries = 200)
    void listsOfMembers(@ForAll Random random) throws Exception {
        checkText(random, List.of("# all\r\na=one:7000, # first\nb=[::1]:7001,c=10.0.0.3:7000\n"), WantedMembers::of);
    }

    @Property(tries = 200)
    void reports(@ForAll Random random) throws Exception {
        byte[] sample = ProcessState.newBuilder()
                .setPhase("MEMBER")
                .addAllFounders(List.of("a", "b", "c"))
                .addFoundingWitnesses("c")
                .setHistoryId(1)
                .setProblem("no leader is known")
                .putWanted("a", "one:7000")
                .addLedMembers("a")
                .build()
                .toByteArray();
        checkBytes(random, List.of(sample), IllegalArgumentException.class, bytes -> {
            try {
                Report.decode(ProcessState.parseFrom(bytes));
            } catch (InvalidProtocolBufferException e) {
                throw new IllegalArgumentException(e);
            }
        });
    }
}
