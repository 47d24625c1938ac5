// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.consenso.autopilot.WantedMembers;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class MemberListTest {
    private static final Set<PeerId> ALL = Set.of(PeerId.of("a"), PeerId.of("b"), PeerId.of("c"));

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a=one:1 # first rack\nb=two:2\nc=three:3",
                "\uFEFF# racks: 1, 2\r\n\r\n\ta\t=\tone:1,\t# first, left\r\nb=two:2,\r\nc=three:3,\r\n",
                "a=one:1#first\rb=two:2\rc=three:3\r",
                "a=one:1\n# rack\u0085one\nb=two:2,\u2028c=three:3",
                "a=one:1\n, b=two:2\n, c=three:3",
                "a=\n one:1, b\n=two:2, c=three:3",
                "a=one:1\n# d=four:4,\n  ## e=five:5\nb=two:2\nc=three:3",
                "a=one:1,b=two:2,c=three:3,#d=four:4",
                "a=one:1,b=two:2,c=three:3 # was c=old:3, zone=west"
            })
    void everySourceReadsTheWholeList(String text) throws IOException {
        assertThat(Addresses.formatPeers(Addresses.parsePeers(text))).isEqualTo("a=one:1,b=two:2,c=three:3");
        assertThat(WantedMembers.of(text).read()).containsOnlyKeys(ALL);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a=one:1 # first rack b=two:2 c=three:3\n",
                "a=one:1, # first rack, b = two:2",
                "a=one:1, # first b=[::1]:2",
                "a=one:1, b=two:2, # second c=three:3",
                "a=one:1,\n# second b=two:2, c=three:3",
                "a=one:1 # first\u2028b=two:2",
                "a=one:1, #b=two:2, c=three:3",
                "a=one:1 # first\\nb=two:2",
                "# the members\na=one:1, # first b=two:2"
            })
    void everySourceRefusesACommentThatMayHideAMember(String text) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Addresses.parsePeers(text))
                .withMessageContaining("may be a member, but is in the comment '#");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> WantedMembers.of(text))
                .withMessageContaining("may be a member, but is in the comment '#");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "'a=one:1\nb=two:2,\nc=three:3, # replaces d=four:4' | 3",
                "'a=one:1, b=two:2, c=three:3 # replaces d=four:4'   | 3",
                "'a=one:1, b=two:2, c=three:3, # d=four:4'           | 3",
                "'a=one:1, b=two:2,\n# c=three:3, d=four:4'          | 2",
                "'# such as d=four:4\na=one:1,'                      | 1",
                "'a=one:1\n# later: d=four:4'                        | 1"
            })
    void aSourceOfTheAutopilotAcceptsAndReportsAMemberInAnyOtherComment(String text, int size) throws IOException {
        List<String> warnings = new ArrayList<>();

        assertThat(Words.wantedPeers(text, warnings::add)).hasSize(size);
        assertThat(warnings).singleElement().asString().startsWith("'d=four:4' may be a member");
        assertThat(WantedMembers.of(text).read()).hasSize(size);
    }

    @Test
    void aSourceOfTheAutopilotMayHaveSpareCommasAtTheEndsOfLines() throws IOException {
        assertThat(WantedMembers.of("a=one:1,\n,\nb=two:2\nc=three:3, ,").read())
                .containsOnlyKeys(ALL);
    }

    @Test
    void addressesAndIdsFollowTheSameRules() {
        assertThat(Addresses.parseList("one:1 # first\n# old:1\n[::1]:2")).hasSize(2);
        assertThat(Addresses.parseIds("a\r\nb,\r\n# d\r\nc")).containsExactlyInAnyOrderElementsOf(ALL);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Addresses.parseList("one:1, # first [::1]:2"))
                .withMessageStartingWith("'[::1]:2' may be a member");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Addresses.parseIds("a, # b"))
                .withMessageStartingWith("'b' may be a member");
    }

    @Test
    void noSeparatorOrCommentShortensAList() {
        List<String> pieces = List.of(
                ",",
                ",",
                "\n",
                "\n",
                "\r",
                "\r\n",
                " ",
                "\t",
                ";",
                "\"",
                "'",
                "\\",
                "\0",
                "\u00A0",
                "\u2028",
                "\f",
                " # rack ",
                " # one, two ",
                " // rack ");
        Random random = new Random(1);
        int accepted = 0;
        for (int i = 0; i < 3_000; i++) {
            StringBuilder text = new StringBuilder();
            for (String member : List.of("a=one:1", "b=two:2", "c=[::1]:3")) {
                text.append(member);
                random.ints(1 + random.nextInt(2), 0, pieces.size()).forEach(piece -> text.append(pieces.get(piece)));
            }
            assertWholeOrReported(text.toString());
            try {
                assertThat(Addresses.parsePeers(text.toString()))
                        .as(ForeignText.line(text.toString()))
                        .containsOnlyKeys(ALL);
                accepted++;
            } catch (IllegalArgumentException e) {
                assertThat(e.getMessage()).hasLineCount(1);
            }
        }
        assertThat(accepted).isGreaterThan(100);
    }

    private static void assertWholeOrReported(String text) {
        List<String> warnings = new ArrayList<>();
        try {
            String list = String.join(",", Words.wantedPeers(text, warnings::add));
            assertThat(Addresses.parsePeers(list).keySet().equals(ALL))
                    .as(ForeignText.line(text))
                    .isEqualTo(warnings.isEmpty());
        } catch (IllegalArgumentException e) {
            assertThat(e.getMessage()).hasLineCount(1);
        }
    }
}
