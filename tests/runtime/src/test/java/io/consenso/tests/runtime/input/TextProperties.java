// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.input;

import static io.consenso.tests.fixtures.AnyInput.checkText;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Addresses;
import io.consenso.GroupPosition;
import io.consenso.PathText;
import io.consenso.PeerId;
import io.consenso.Quantities;
import io.consenso.testkit.faults.FaultSchedule;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** Gives any text to the public parsers. What they accept must mean the same when it is written again. */
class TextProperties {
    /** The addresses that 0.2 accepts. */
    private static final Pattern RELEASED = Pattern.compile("(\\[[^\\[\\]/\\s]+]|[^\\[\\]/\\s:]+):\\d{1,5}");

    @Property(tries = 500)
    void anAcceptedAddressIsOneThatAReleasedPeerAccepts(@ForAll Random random) throws Exception {
        checkText(random, List.of("db-0.example:7000", "10.0.0.1:1", "[fe80::1%eth0]:65535"), text -> {
            InetSocketAddress address = Addresses.parse(text);
            assertThat(text.strip()).matches(RELEASED);
            assertThat(Addresses.parse(Addresses.format(address))).isEqualTo(address);
        });
    }

    @Property(tries = 500)
    void peers(@ForAll Random random) throws Exception {
        checkText(random, List.of("a=one:1, b=[::1]:2,\r", "a=::1:7000,b=10.0.0.1:2"), text -> {
            Map<PeerId, InetSocketAddress> peers = Addresses.parsePeers(Addresses.withBrackets(text));
            assertThat(Addresses.parsePeers(Addresses.formatPeers(peers))).isEqualTo(peers);
        });
    }

    @Property(tries = 200)
    void lists(@ForAll Random random) throws Exception {
        checkText(random, List.of("one:1, [::1]:2,"), Addresses::parseList);
        checkText(random, List.of("a, b-1,"), Addresses::parseIds);
    }

    @Property(tries = 500)
    void durations(@ForAll Random random) throws Exception {
        checkText(random, List.of("1500", "1.5 s", "1d2h30m", "PT1M0.5S"), text -> {
            Duration duration = Quantities.parseDuration(text, TimeUnit.SECONDS);
            assertThat(Quantities.parseDuration(duration.toNanos() + "ns")).isEqualTo(duration);
        });
    }

    @Property(tries = 500)
    void sizes(@ForAll Random random) throws Exception {
        checkText(
                random,
                List.of("4096", "128MiB", "1.5 TB"),
                text -> assertThat(Quantities.parseBytes(text)).isNotNegative());
    }

    @Property(tries = 200)
    void paths(@ForAll Random random) throws Exception {
        checkText(
                random,
                List.of("./~/kv", "data/a\r"),
                text -> assertThat(PathText.parse(text).toString()).doesNotStartWith("~"));
    }

    @Property(tries = 200)
    void positions(@ForAll Random random) throws Exception {
        checkText(random, List.of("ffffffffffffffff-1a-77"), text -> {
            GroupPosition position = GroupPosition.parse(text);
            assertThat(GroupPosition.parse(position.toString())).isEqualTo(position);
        });
    }

    @Property(tries = 1_000)
    void faultSchedules(@ForAll Random random) throws Exception {
        checkText(random, List.of("3.25s crash n2 1.1s; 4s crash leader 2s", "500ms crash n1 1e0s", "none"), text -> {
            FaultSchedule schedule = FaultSchedule.parse(text);
            assertThat(FaultSchedule.parse(schedule.text())).isEqualTo(schedule);
        });
    }
}
