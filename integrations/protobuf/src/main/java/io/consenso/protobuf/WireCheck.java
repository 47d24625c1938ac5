// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.protobuf;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.WireFormat;
import io.consenso.CodecException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Refuses bytes of which a parser would skip, cut or overwrite a part. It reads the bytes and not the message, because a
 * parser leaves no trace of what it skips in the entry of a map.
 */
final class WireCheck {
    /** The default limit of the parser. */
    private static final int DEPTH_MAX = 100;

    /** Used for a key that is missing, zero or empty, because a parser treats these as equal. */
    private static final Object DEFAULT = 0L;

    private final ByteBuffer bytes;
    private final CodedInputStream in;

    private WireCheck(byte[] bytes) {
        this.bytes = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
        in = CodedInputStream.newInstance(bytes);
    }

    /** Checks the bytes, and gives each NaN in them the same bits. All NaNs are equal, but processors differ in them. */
    static void normalize(byte[] bytes, Descriptor type) throws IOException {
        new WireCheck(bytes).message(type, 0, 0);
    }

    static CodecException tooDeep() {
        return new CodecException("messages are nested more than " + DEPTH_MAX + " deep");
    }

    /** Returns the value of field 1, which in the entry of a map is the key. */
    private Object message(Descriptor type, int endTag, int depth) throws IOException {
        if (depth > DEPTH_MAX) {
            throw tooDeep();
        }
        BitSet seen = new BitSet();
        Set<List<Object>> keys = new HashSet<>();
        Object first = DEFAULT;
        for (int tag = in.readTag(); tag != endTag; tag = in.readTag()) {
            FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
            if (field == null) {
                throw new CodecException(type.getFullName() + " has no field " + WireFormat.getTagFieldNumber(tag));
            }
            if (!field.isRepeated()) {
                OneofDescriptor choice = field.getContainingOneof();
                int slot = (choice == null ? field : choice.getField(0)).getIndex();
                require(!seen.get(slot), field, "would overwrite a value");
                seen.set(slot);
            }
            Object value = field(field, WireFormat.getTagWireType(tag), depth);
            require(!field.isMapField() || keys.add(List.of(field, value)), field, "has a key twice");
            if (field.getNumber() == 1) {
                first = value;
            }
        }
        return first;
    }

    private Object field(FieldDescriptor field, int wireType, int depth) throws IOException {
        if (wireType == field.getLiteType().getWireType()) {
            return value(field, depth);
        }
        require(wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED && field.isPackable(), field, "has another type");
        int outer = in.pushLimit(in.readRawVarint32());
        while (in.getBytesUntilLimit() > 0) {
            value(field, depth);
        }
        in.popLimit(outer);
        return DEFAULT;
    }

    /** Returns an object that identifies the value, if that can be the key of a map, or the key of an entry. */
    private Object value(FieldDescriptor field, int depth) throws IOException {
        int at = in.getTotalBytesRead();
        Object key = DEFAULT;
        switch (field.getType()) {
            case MESSAGE -> {
                int outer = in.pushLimit(in.readRawVarint32());
                key = message(field.getMessageType(), 0, depth + 1);
                in.popLimit(outer);
            }
            case GROUP -> message(field.getMessageType(), tag(field, WireFormat.WIRETYPE_END_GROUP), depth + 1);
            case STRING -> {
                ByteString text = in.readBytes();
                require(text.isValidUtf8(), field, "is no UTF-8");
                key = text.isEmpty() ? DEFAULT : text;
            }
            case BYTES -> in.skipRawBytes(in.readRawVarint32());
            case DOUBLE -> bytes.putLong(at, Double.doubleToLongBits(in.readDouble()));
            case FLOAT -> bytes.putInt(at, Float.floatToIntBits(in.readFloat()));
            case FIXED32, SFIXED32 -> key = (long) in.readRawLittleEndian32();
            case FIXED64, SFIXED64 -> key = in.readRawLittleEndian64();
            default -> key = varint(field);
        }
        return key;
    }

    private long varint(FieldDescriptor field) throws IOException {
        long number = in.readRawVarint64();
        boolean fits = switch (field.getType()) {
            case INT32, ENUM -> number == (int) number;
            case UINT32, SINT32 -> (number >>> Integer.SIZE) == 0;
            case BOOL -> number == 0 || number == 1;
            default -> true;
        };
        require(fits, field, "is too large for its type");
        if (field.getType() == FieldDescriptor.Type.ENUM
                && field.getEnumType().findValueByNumber((int) number) == null) {
            throw new CodecException(field.getEnumType().getFullName() + " has no constant " + number);
        }
        return number;
    }

    private static void require(boolean holds, FieldDescriptor field, String otherwise) {
        if (!holds) {
            throw new CodecException(field.getFullName() + " " + otherwise);
        }
    }

    private static int tag(FieldDescriptor field, int wireType) {
        return (field.getNumber() << 3) | wireType;
    }
}
