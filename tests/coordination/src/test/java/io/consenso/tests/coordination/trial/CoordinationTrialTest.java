// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.coordination.trial;

import io.consenso.tests.fixtures.Seeds;
import io.consenso.tests.runtime.fixture.Protocol;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/** Runs a few trials of {@code lab/simulate --recipes}. */
class CoordinationTrialTest {
    @TestFactory
    @Tag("long")
    Stream<DynamicTest> everyPromiseIsKept() {
        long first = Long.getLong("consenso.seed", 1);
        long count = Long.getLong("consenso.seeds", Seeds.share(10));
        return Stream.of(Protocol.values())
                .flatMap(protocol -> LongStream.range(first, first + count)
                        .mapToObj(seed -> DynamicTest.dynamicTest(
                                protocol + ", -Dconsenso.seed=" + seed,
                                () -> RecipeTrial.run(protocol.engine(Protocol.ELECTION_TIMEOUT), seed))));
    }
}
