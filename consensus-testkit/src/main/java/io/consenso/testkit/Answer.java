// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.ConsensusException.Rejected;
import io.consenso.StateMachine;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * A question to a state machine and its answer, each as one line of text. Equal answers have equal texts; different
 * answers have different texts unless their checksums collide.
 */
record Answer(String asked, String text, boolean isRejection) {
    private static final int BYTES_SHOWN_MAX = 60;
    private static final String THROWS = "throws ";

    static Answer toCommand(Function<Command, Bytes> machine, Command command, int position) {
        String asked = "command " + position + " (" + show(command.payload()) + ")";
        try {
            return new Answer(asked, show(machine.apply(command)), false);
        } catch (Exception e) {
            return new Answer(
                    asked,
                    THROWS + show(Bytes.ofUtf8(String.valueOf(Rejected.by(e).getMessage()))),
                    true);
        }
    }

    /** Queries the state machine. An exception counts as an answer, because it fails only this query. */
    static Answer toQuery(StateMachine machine, Bytes query, int position) {
        String asked = "the query (" + show(query) + ") after command " + position;
        try {
            return new Answer(asked, show(machine.query(query)), false);
        } catch (Exception e) {
            return new Answer(asked, THROWS + e.getClass().getName(), true);
        }
    }

    /** Returns the first difference in words; empty if there is none. */
    static Optional<String> firstDifference(List<Answer> expected, List<Answer> actual) {
        for (int i = 0; i < expected.size() && i < actual.size(); i++) {
            if (!expected.get(i).text().equals(actual.get(i).text())) {
                return Optional.of("first at " + expected.get(i).asked() + ": one answers "
                        + expected.get(i).text() + ", the other "
                        + actual.get(i).text());
            }
        }
        return expected.size() == actual.size()
                ? Optional.empty()
                : Optional.of("one answers " + expected.size() + " times, the other " + actual.size() + " times");
    }

    private static String show(Bytes bytes) {
        Bytes head = bytes.slice(0, Math.min(bytes.length(), BYTES_SHOWN_MAX));
        String text = head.toUtf8();
        boolean isPlain = text.chars().allMatch(c -> c >= ' ' && c < 0x7f);
        String shown = isPlain ? '"' + text + '"' : HexFormat.of().formatHex(head.toArray());
        return head.length() == bytes.length()
                ? shown
                : shown + ".. (" + bytes.length() + " bytes, CRC-32C " + Integer.toHexString(bytes.crc32c()) + ")";
    }
}
