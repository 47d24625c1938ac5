// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal;

import static io.consenso.internal.FieldWriter.FIXED64;
import static io.consenso.internal.FieldWriter.VARINT;
import static io.consenso.internal.FieldWriter.WITH_LENGTH;
import static io.consenso.internal.FieldWriter.tag;

import io.consenso.Bytes;
import io.consenso.spi.Entry;
import org.jspecify.annotations.Nullable;

/**
 * Reads a header of Protocol Buffers that follows its length, without parsed messages. The caller reads the fields in
 * ascending order. Their values count only if {@link #isHeaderRead}, {@link #isComplete} or {@link #entry} then confirms
 * them. Any other frame may still be valid, and is for the generated parser. No input causes an exception.
 */
public final class FieldReader {
    private static final int OTHER_FORM = -1;
    private static final Entry.Kind[] KINDS = Entry.Kind.values();

    private final Bytes frame;
    private int position;

    /** The end of the header, or {@link #OTHER_FORM} as soon as the frame differs from the expected form. */
    private int end;

    /** The end of the message whose fields are being read. */
    private int limit;

    /** Starts at the first field of the header. */
    public FieldReader(Bytes frame) {
        this.frame = frame;
        limit = frame.length();
        long size = varint();
        boolean isValid = end != OTHER_FORM && size <= limit - position && position == Varints.size(size);
        end = isValid ? position + (int) size : OTHER_FORM;
        limit = end;
    }

    /** Enters the nested message that fills the rest of the header, and returns the number of its field. */
    public int body() {
        long tag = varint();
        long size = varint();
        expect(tag == tag((int) tag >>> 3, WITH_LENGTH) && size == end - position);
        return (int) tag >>> 3;
    }

    /** Reads an unsigned number, which is 0 if the field is absent. Never returns a negative number. */
    public long number(int field) {
        return skip(tag(field, VARINT)) ? varint() : 0;
    }

    /** Reads a {@code fixed64}, which is 0 if the field is absent. */
    public long id(int field) {
        long value = 0;
        if (limit - position > Long.BYTES && skip(tag(field, FIXED64))) {
            for (int shift = 0; shift < Long.SIZE; shift += Byte.SIZE) {
                value |= (frame.get(position++) & 0xffL) << shift;
            }
        }
        return value;
    }

    /** Reads a list of unsigned numbers that has one element. Never returns a negative number. */
    public long onlyElement(int field) {
        int listEnd = endOf(field);
        long element = varint();
        expect(position == listEnd);
        return element;
    }

    /** Returns where the header ends. */
    public int headerEnd() {
        return end;
    }

    /** Returns whether the header, or the entered message, has further fields. */
    public boolean hasNext() {
        return position < limit;
    }

    /** Enters a message that is nested in the header or its body. */
    public void enter(int field) {
        limit = endOf(field);
    }

    /** Leaves a nested message after its last field. */
    public void leave() {
        expect(position == limit);
        limit = end;
    }

    /** Leaves the frame to the generated parser unless the condition is true. */
    public void expect(boolean condition) {
        if (!condition) {
            end = OTHER_FORM;
        }
    }

    /** Returns whether the header consists of exactly the fields that were read. */
    public boolean isHeaderRead() {
        return position == end;
    }

    /** Returns whether the frame consists of exactly the fields that were read. */
    public boolean isComplete() {
        return position == end && end == frame.length();
    }

    /**
     * Returns the entry whose payload follows the header. Returns null unless the entry is valid and the frame consists
     * of exactly the fields that were read and this payload.
     *
     * @param kind the ordinal of the kind
     */
    public @Nullable Entry entry(long index, long epoch, long kind, long payloadLength) {
        if (position != end
                || payloadLength != frame.length() - end
                || index < 1
                || epoch < 1
                || kind >= KINDS.length) {
            return null;
        }
        return new Entry(index, epoch, KINDS[(int) kind], frame.slice(end));
    }

    /** Reads the start of a field with a length, and returns where it ends. */
    private int endOf(int field) {
        expect(skip(tag(field, WITH_LENGTH)));
        long size = varint();
        expect(size <= limit - position);
        return end == OTHER_FORM ? OTHER_FORM : position + (int) size;
    }

    private boolean skip(int tag) {
        boolean isNext = position < limit && frame.get(position) == tag;
        position += isNext ? 1 : 0;
        return isNext;
    }

    /** Reads at most 63 bits. */
    private long varint() {
        long value = 0;
        for (int shift = 0; shift < Long.SIZE - 1 && position < limit; shift += 7) {
            byte next = frame.get(position++);
            value |= (next & 0x7fL) << shift;
            if (next >= 0) {
                return value;
            }
        }
        end = OTHER_FORM;
        return 0;
    }
}
