// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.protobuf;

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

/**
 * Refuses bytes of which a parser would skip or overwrite a part. It reads the bytes and not the message, because a
 * parser leaves no trace of what it skips in the entry of a map.
 */
final class WireCheck {
    /** The default limit of the parser. */
    private static final int DEPTH_MAX = 100;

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

    private void message(Descriptor type, int endTag, int depth) throws IOException {
        if (depth > DEPTH_MAX) {
            throw tooDeep();
        }
        BitSet seen = new BitSet();
        for (int tag = in.readTag(); tag != endTag; tag = in.readTag()) {
            FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
            if (field == null) {
                throw new CodecException(type.getFullName() + " has no field " + WireFormat.getTagFieldNumber(tag));
            }
            if (!field.isRepeated()) {
                OneofDescriptor choice = field.getContainingOneof();
                int slot = (choice == null ? field : choice.getField(0)).getIndex();
                if (seen.get(slot)) {
                    throw new CodecException(field.getFullName() + " would overwrite a value");
                }
                seen.set(slot);
            }
            field(field, WireFormat.getTagWireType(tag), depth);
        }
    }

    private void field(FieldDescriptor field, int wireType, int depth) throws IOException {
        if (wireType == field.getLiteType().getWireType()) {
            value(field, depth);
        } else if (wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED && field.isPackable()) {
            int outer = in.pushLimit(in.readRawVarint32());
            while (in.getBytesUntilLimit() > 0) {
                value(field, depth);
            }
            in.popLimit(outer);
        } else {
            throw new CodecException(field.getFullName() + " has another type");
        }
    }

    private void value(FieldDescriptor field, int depth) throws IOException {
        int at = in.getTotalBytesRead();
        switch (field.getType()) {
            case MESSAGE -> {
                int outer = in.pushLimit(in.readRawVarint32());
                message(field.getMessageType(), 0, depth + 1);
                in.popLimit(outer);
            }
            case GROUP -> message(field.getMessageType(), tag(field, WireFormat.WIRETYPE_END_GROUP), depth + 1);
            case ENUM -> {
                int number = in.readEnum();
                if (field.getEnumType().findValueByNumber(number) == null) {
                    throw new CodecException(field.getEnumType().getFullName() + " has no constant " + number);
                }
            }
            case DOUBLE -> bytes.putLong(at, Double.doubleToLongBits(in.readDouble()));
            case FLOAT -> bytes.putInt(at, Float.floatToIntBits(in.readFloat()));
            default -> in.skipField(tag(field, field.getLiteType().getWireType()));
        }
    }

    private static int tag(FieldDescriptor field, int wireType) {
        return (field.getNumber() << 3) | wireType;
    }
}
