// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.outcome.divergence;

import io.consenso.Bytes;
import io.consenso.ForeignText;
import io.consenso.PeerId;
import io.consenso.runtime.internal.core.request.Reply;
import io.consenso.runtime.internal.outcome.divergence.SealReader.SealedCall;
import io.consenso.spi.MalformedFrameException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Describes the first call of an entry whose outcome on this replica is not the sealed one. */
final class DifferenceText {
    private static final int TEXT_BYTES_MAX = 160;
    private static final int HEX_BYTES_MAX = 32;
    private static final Pattern WORDS = Pattern.compile("[\\p{L}\\p{Print}]{3,}");
    private static final Pattern TEXT_FIELD = Pattern.compile("\\G([^\\p{Cc}\\ufffd]+)\\x00\\x01");

    private DifferenceText() {}

    /** The first call that differs. Its number counts the calls of the entry from 0. */
    record Difference(EntryOutcome own, int number, SealedCall sealed, PeerId self) {
        private CallOutcome call() {
            return own.calls().get(number);
        }

        /** Returns the whole command, or null if the call is that of another method. */
        @Nullable
        Bytes command() {
            return call().reply() == null ? null : call().subject();
        }

        /** Returns a text with the command and both outcomes. */
        String withValues() {
            CallOutcome call = call();
            String subject = call.reply() == null
                    ? "the call of " + call.subject().toUtf8() + "()"
                    : "the command " + show(call.subject());
            return sentence(subject + " in entry " + own.index(), reply(sealed), reply(call), DifferenceText::show);
        }

        /** Returns a text that names only the entry, the kinds of the outcomes, and the table. */
        String withoutValues() {
            CallOutcome call = call();
            Reply reply = call.reply();
            String subject = (reply == null ? "a call of " + call.subject().toUtf8() + "()" : "a command")
                    + " in entry " + own.index() + (own.callCount() > 1 ? " (call " + (number + 1) + ")" : "");
            boolean hasSealedReply = sealed.kind() == SealWriter.WHOLE || sealed.kind() == SealWriter.HASHED;
            String computed;
            if (reply == null || reply.isRejection()) {
                computed = reply == null ? "no reply" : "a rejection";
            } else if (hasSealedReply) {
                computed = sealed.hasReplyOf(call) ? "the same reply" : "another reply";
            } else {
                computed = "a reply";
            }
            return sentence(subject, hasSealedReply ? "a reply" : reply(sealed), computed, DifferenceText::kindOf);
        }

        private String sentence(
                String subject, String acknowledged, String computed, Function<Effect, String> effects) {
            Set<Short> known = new HashSet<>(sealed.effects());
            return subject + " was acknowledged with " + acknowledged
                    + count(sealed.effects().size()) + ", but " + self
                    + " computes " + computed + count(call().effects().size())
                    + call().effects().stream()
                            .filter(effect -> !known.contains((short) effect.hash()))
                            .findFirst()
                            .map(effect -> "; the first that differs is " + effects.apply(effect))
                            .orElse("");
        }
    }

    /** Returns empty if the calls that both sides have kept do not show the difference. */
    static Optional<Difference> find(EntryOutcome own, Bytes sealedCalls, PeerId self) throws MalformedFrameException {
        SealReader reader = new SealReader(sealedCalls);
        for (int i = 0; i < own.calls().size() && reader.hasMore(); i++) {
            CallOutcome call = own.calls().get(i);
            SealedCall sealed = SealedCall.read(reader);
            if (!sealed.hasReplyOf(call) || !sealed.hasEffectsOf(call)) {
                return Optional.of(new Difference(own, i, sealed, self));
            }
        }
        return Optional.empty();
    }

    /**
     * Returns whether a peer's description of a difference is free of values. Release 0.8 quotes them, and its descriptions
     * begin with other words.
     */
    static boolean hasNoValues(String description) {
        return description.startsWith("a command") || description.startsWith("a call");
    }

    private static String reply(SealedCall sealed) {
        return switch (sealed.kind()) {
            case SealWriter.REJECTED -> "a rejection";
            case SealWriter.WHOLE -> "the reply " + show(sealed.reply());
            case SealWriter.HASHED ->
                "a reply of " + sealed.length() + " bytes with the hash "
                        + HexFormat.of().formatHex(sealed.reply().toArray());
            default -> "no reply";
        };
    }

    private static String reply(CallOutcome call) {
        Reply reply = call.reply();
        return reply == null
                ? "no reply"
                : (reply.isRejection() ? "the rejection " : "the reply ") + show(reply.bytes());
    }

    private static String count(int effects) {
        return effects == 0 ? "" : " and " + effects + (effects == 1 ? " change" : " changes");
    }

    private static String kindOf(Effect effect) {
        return switch (effect.kind()) {
            case EVENT -> "an event";
            case TIMER -> "a timer";
            case LEASE -> "a lease timer";
            case ROW -> "a row of " + ForeignText.line(effect.name(), TEXT_BYTES_MAX);
            case CHANGES -> show(effect);
        };
    }

    private static String show(Effect effect) {
        Bytes value = effect.value();
        String shown = value == null ? ", removed" : " = " + show(value);
        String name = ForeignText.line(effect.name(), TEXT_BYTES_MAX);
        return switch (effect.kind()) {
            case EVENT -> "the event" + shown.substring(2);
            case TIMER ->
                "the timer " + name
                        + (value == null ? "" : " at " + effect.key().toLong()) + shown;
            case LEASE -> "the lease timer " + name + " of " + effect.key().toLong() + " ms" + shown;
            case ROW -> "the row " + showKey(effect.key()) + " of " + name + shown;
            case CHANGES -> "a value for Effects.digest";
        };
    }

    /** Guesses the fields that {@code FieldEncoding} has written: texts at the beginning, and a long at the end. */
    static String showKey(Bytes key) {
        List<String> fields = new ArrayList<>();
        Matcher text = TEXT_FIELD.matcher(
                key.slice(0, Math.min(key.length(), TEXT_BYTES_MAX)).toUtf8());
        Bytes rest = key;
        while (text.find()) {
            fields.add(show(Bytes.ofUtf8(text.group(1))));
            rest = rest.slice(Bytes.ofUtf8(text.group()).length(), rest.length());
        }
        if (rest.length() == Long.BYTES && rest.toLong() >>> 48 == 0x8000) {
            // The sign bit of a field is inverted. A plain long is hardly ever this low.
            fields.add(Long.toString(rest.toLong() ^ Long.MIN_VALUE));
        } else if (rest.length() > 0 || fields.isEmpty()) {
            fields.add(showWithWords(rest));
        }
        return fields.size() == 1 ? fields.getFirst() : "(" + String.join(", ", fields) + ")";
    }

    /** Adds the words in a binary key, such as that of an index, which mixes text with numbers and separators. */
    private static String showWithWords(Bytes key) {
        String shown = show(key);
        List<String> words = WORDS.matcher(
                        key.slice(0, Math.min(key.length(), TEXT_BYTES_MAX)).toUtf8())
                .results()
                .map(word -> "'" + word.group() + "'")
                .toList();
        return shown.startsWith("'") || words.isEmpty() ? shown : shown + " (with " + String.join(", ", words) + ")";
    }

    /** Shows text as text, eight other bytes as a number, and the rest in hexadecimal. */
    static String show(Bytes bytes) {
        Bytes first = bytes.slice(0, Math.min(bytes.length(), TEXT_BYTES_MAX));
        String text = first.toUtf8();
        // The cut may have split the last character.
        boolean isText = text.chars()
                .limit(first.length() < bytes.length() ? text.length() - 1 : text.length())
                .noneMatch(c -> c == 0xfffd || (Character.isISOControl(c) && c != '\n' && c != '\r' && c != '\t'));
        if (isText) {
            return "'" + ForeignText.line(text) + "'" + rest(bytes, first);
        } else if (bytes.length() == Long.BYTES) {
            return Long.toString(bytes.toLong());
        }
        first = bytes.slice(0, Math.min(bytes.length(), HEX_BYTES_MAX));
        return "0x" + HexFormat.of().formatHex(first.toArray()) + rest(bytes, first);
    }

    private static String rest(Bytes all, Bytes shown) {
        return shown.length() < all.length() ? "... (" + all.length() + " bytes)" : "";
    }
}
