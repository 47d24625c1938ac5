// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

final class WorkloadTest {
    private record Client(int number) {}

    /** It inherits the member types of {@link Workload}, and these hide the application's types of the same name. */
    private static final class Bank implements Workload {
        @Override
        public Request next(RandomGenerator random, int client) {
            return Request.command("", Bytes.ofLong(new Client(client).number()));
        }
    }

    @Test
    void aWorkloadCanUseAnApplicationTypeNamedClient() {
        assertThat(new Bank().next(new SplittableRandom(1), 7).payload()).isEqualTo(Bytes.ofLong(7));
    }
}
