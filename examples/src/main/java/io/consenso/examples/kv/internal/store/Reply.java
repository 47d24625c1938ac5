// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv.internal.store;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.consenso.Bytes;
import io.consenso.ForeignText;
import java.nio.ByteBuffer;
import java.util.AbstractList;
import java.util.List;

/** A reply of the store. It can be encoded, because replies are sent to other replicas and stored with the sessions. */
public sealed interface Reply {
    /** The most bytes that the protocol adds to a text, a value or a list. */
    int FRAMING_BYTES = 16;

    /** A short text, such as OK. */
    record Status(String text) implements Reply {
        /** The reply OK. */
        public static final Status OK = new Status("OK");
    }

    /** An error. The text begins with its kind in capitals. Each character is one byte, as in {@code Request.text}. */
    record Failure(String text) implements Reply {}

    /** A number. */
    record Int(long value) implements Reply {}

    /** A value. */
    record Bulk(Bytes value) implements Reply {}

    /** No value. */
    record Nil() implements Reply {
        /** The only instance. */
        public static final Nil NIL = new Nil();
    }

    /** Several replies. The list is not copied, because it can be long. */
    record Array(List<Reply> items) implements Reply {}

    /** Replaces the answer to {@link KvCommand.Op#WITHIN} that needs this many bytes. No client sees it. */
    record TooLong(long bytes) implements Reply {}

    /** Keys and values in turn. Only a connection creates this reply, so it is never encoded. */
    record Pairs(List<Reply> items) implements Reply {}

    /** A set. Only a connection creates this reply, so it is never encoded. */
    record Members(List<Reply> items) implements Reply {}

    /** Lines for a person. Only a connection creates this reply, so it is never encoded. */
    record Text(String text) implements Reply {}

    static Reply bulk(String text) {
        return new Bulk(Bytes.ofUtf8(text));
    }

    static Reply error(String text) {
        return new Failure("ERR " + text);
    }

    /** Returns the error that replaces a list of more than so many bytes. */
    static Reply longerThan(long bytesMax) {
        return error("reply longer than " + bytesMax + " bytes; ask for fewer keys at a time");
    }

    /** Returns an error whose message may contain text of peers or other clients. */
    static Failure foreignError(String kind, String message) {
        return new Failure(kind + " " + new String(ForeignText.line(message).getBytes(UTF_8), ISO_8859_1));
    }

    /** Returns about how many bytes a reply of the store takes, encoded or on the wire, whichever is more. */
    default long size() {
        if (this instanceof Bulk bulk) {
            return FRAMING_BYTES + (long) bulk.value.length();
        }
        long size = FRAMING_BYTES;
        if (this instanceof Array array) {
            for (Reply item : array.items) {
                size += item.size();
            }
        }
        return size;
    }

    default Bytes encode() {
        ByteBuffer out = ByteBuffer.allocate(encodedLength());
        encodeTo(out);
        return Bytes.wrap(out.array());
    }

    private int encodedLength() {
        if (!(this instanceof Array array)) {
            return 1 + content().length();
        }
        int length = 1;
        for (Reply item : array.items) {
            int itemLength = item.encodedLength();
            length += Fields.varintLength(itemLength) + itemLength;
        }
        return length;
    }

    /** Writes the tag and the content. The content of an array is its items as {@link Fields}. */
    private void encodeTo(ByteBuffer out) {
        out.put((byte) tag());
        if (this instanceof Array array) {
            for (Reply item : array.items) {
                Fields.putVarint(out, item.encodedLength());
                item.encodeTo(out);
            }
        } else {
            content().copyTo(out);
        }
    }

    private char tag() {
        return switch (this) {
            case Status _ -> '+';
            case Failure _ -> '-';
            case Int _ -> ':';
            case Bulk _ -> '$';
            case Array _ -> '*';
            case TooLong _ -> '!';
            case Nil _, Pairs _, Members _, Text _ -> '_';
        };
    }

    private Bytes content() {
        return switch (this) {
            case Bulk(Bytes value) -> value;
            case Status(String text) -> Bytes.ofUtf8(text);
            case Failure(String text) -> Bytes.ofUtf8(text);
            case Int(long value) -> Bytes.ofLong(value);
            case TooLong(long bytes) -> Bytes.ofLong(bytes);
            case Nil _, Array _, Pairs _, Members _, Text _ -> Bytes.EMPTY;
        };
    }

    /** Decodes a reply. Values share the array, and the items of a list are decoded when they are read. */
    static Reply decode(Bytes bytes) {
        Bytes rest = bytes.slice(1);
        return switch (bytes.get(0)) {
            case '+' -> new Status(rest.toUtf8());
            case '-' -> new Failure(rest.toUtf8());
            case ':' -> new Int(rest.toLong());
            case '$' -> new Bulk(rest);
            case '_' -> Nil.NIL;
            case '!' -> new TooLong(rest.toLong());
            case '*' -> array(Fields.decode(bytes));
            default -> throw new IllegalArgumentException("not a reply: " + bytes);
        };
    }

    private static Reply array(List<Bytes> fields) {
        return new Array(new AbstractList<>() {
            @Override
            public Reply get(int position) {
                return decode(fields.get(position));
            }

            @Override
            public int size() {
                return fields.size();
            }
        });
    }
}
