// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso;

import static java.net.InetSocketAddress.createUnresolved;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.entry;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AddressesTest {
    @ParameterizedTest
    @ValueSource(strings = {"/standby", "/STANDBY", "/Stand-By", " / standby "})
    void onlyWantedMembersCanBeStandbys(String suffix) {
        String address = "[::1]:7000" + suffix;

        assertThat(Addresses.isStandby(address)).isTrue();
        assertThat(Addresses.withoutRole(address)).isEqualTo("[::1]:7000");
        assertThat(Addresses.asStandby(address)).isEqualTo("[::1]:7000/standby");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Addresses.parsePeers("d=" + address.replace(" ", "")))
                .withMessageContaining("only the wanted members");
    }

    @Test
    void aTransportGetsNoStandbyButItself() {
        String list = "d=four:4/standby # far away\na=standby:1, e=[::1]:5/standby";

        assertThat(Addresses.parsePeers(list, PeerId.of("a"))).containsOnlyKeys(PeerId.of("a"));
        assertThat(Addresses.parsePeers(list, PeerId.of("e")))
                .containsExactly(
                        entry(PeerId.of("a"), createUnresolved("standby", 1)),
                        entry(PeerId.of("e"), createUnresolved("::1", 5)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            10.0.0.1:7000          | 10.0.0.1
            0.0.0.0:7000           | 0.0.0.0
            0:7000                 | 0
            127.1:7000             | 127.1
            Db-0.my_net.:7000      | Db-0.my_net.
            3com:7000              | 3com
            [::1]:7000             | ::1
            [::]:7000              | ::
            [::FFFF:10.0.0.1]:7000 | ::FFFF:10.0.0.1
            [fe80::1%br-0]:7000    | fe80::1%br-0
            """)
    void anAddressComesBackAsItWasWritten(String text, String host) {
        assertThat(Addresses.parse(" \t" + text + " \r\n")).isEqualTo(createUnresolved(host, 7000));
        assertThat(Addresses.format(Addresses.parse(text))).isEqualTo(text);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            ` `               | is empty
            host              | port is missing
            host:             | port is missing
            [::1]             | port is missing
            :7000             | host is missing
            host:0            | 1 to 65535
            host:65536        | 1 to 65535
            host:99999999999  | 1 to 65535
            host:-1           | 1 to 65535
            host:٧            | 1 to 65535
            b=host:7000       | leave out the id
            http://host:7000  | scheme
            host:7000/        | path
            host:7000/standby | is a voter
            a:1,b:2           | only one address
            a:1 b:2           | comma separates
            a:1;b:2           | comma separates
            ::1:7000          | needs brackets
            [host]:7000       | not contain an IPv6 address
            [1:2:3]:7000      | not contain an IPv6 address
            [10.0.0.1]:7000   | not contain an IPv6 address
            [::1:7000         | not contain an IPv6 address
            10.0.0:7000       | four numbers
            10.0.0.256:7000   | four numbers
            a..b:7000         | each part
            me@host:7000      | U+0040
            "host:7000"       | U+0022
            db–0:7000         | U+2013
            """)
    void aMistypedAddressIsRefusedWithTheCause(String text, String cause) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Addresses.parse(text))
                .withMessageContainingAll(cause, "host:port", "'" + text + "'");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "b=one:1,a=[::1]:2",
                "b=one:1, a=[::1]:2,",
                " b = one:1 ,\n  a = [::1]:2 , \r\n",
                "b=one:1,a=[::1]:2\r",
                "\uFEFFb=one:1,a=[::1]:2"
            })
    void peersAreReadAsPeopleWriteThem(String text) {
        assertThat(Addresses.parsePeers(text))
                .containsExactly(
                        entry(PeerId.of("b"), createUnresolved("one", 1)),
                        entry(PeerId.of("a"), createUnresolved("::1", 2)));
        assertThat(Addresses.formatPeers(Addresses.parsePeers(text))).isEqualTo("a=[::1]:2,b=one:1");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                | list is empty
            ,                 | item is missing
            a=h:1,,b=h:2      | item is missing
            h:1               | id is missing
            =h:1              | id is missing
            a=h:1 b=h:2       | comma must separate
            a=h:1;b=h:2       | comma must separate
            a=h:1,a=h:2       | named twice
            a/b=h:1           | a peer id must have
            a=h:1,b=http://h:2 | scheme
            """)
    void aMistypedListIsRefusedWithTheCause(String text, String cause) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Addresses.parsePeers(text))
                .withMessageContaining(cause);
    }

    @Test
    void otherListsHaveTheSameForm() {
        assertThat(Addresses.parseList("one:1, two:2,\r"))
                .containsExactly(createUnresolved("one", 1), createUnresolved("two", 2));
        assertThat(Addresses.parseIds("a, b,\r")).containsExactly(PeerId.of("a"), PeerId.of("b"));
        assertThat(Addresses.parseIds(" ")).isEmpty();
    }

    @Test
    void idsAndHostsMayBeAsLongAsAHostName() {
        String name = ("x".repeat(63) + ".").repeat(3) + "x".repeat(61);
        assertThat(Addresses.parsePeers(name + "=" + name + ":1"))
                .containsExactly(entry(PeerId.of(name), createUnresolved(name, 1)));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> PeerId.of(name + "x"))
                .withMessageContaining("1 to 253");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Addresses.parse(name + "x:1"))
                .withMessageContaining("at most 253");
    }

    @Test
    void bracketsAreAddedOnlyToIpv6Addresses() {
        assertThat(Addresses.withBrackets("a=::1:7,b=[::1]:8, c=fe80::1%eth0:9,d=beef:1,e=:::2\r"))
                .isEqualTo("a=[::1]:7,b=[::1]:8, c=[fe80::1%eth0]:9,d=beef:1,e=[::]:2\r");
    }

    @Test
    void aHugeNumberInAnIpv6AddressIsRefusedInPlainWords() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Addresses.parse("[::1:99999999999.0.0.1]:2"))
                .withMessageContaining("the brackets do not contain an IPv6 address");
    }
}
