// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.codecs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.BoolValue;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.DescriptorProtos.EnumValueDescriptorProto;
import com.google.protobuf.DescriptorProtos.UninterpretedOption.NamePart;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Int32Value;
import com.google.protobuf.Int64Value;
import com.google.protobuf.Message;
import com.google.protobuf.UInt32Value;
import com.google.protobuf.UnknownFieldSet;
import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.CodecException;
import io.consenso.protobuf.ProtobufCodec;
import io.consenso.tests.codecs.proto.Job;
import io.consenso.tests.codecs.proto.LaterJob;
import io.consenso.tests.codecs.proto.NewSize;
import io.consenso.tests.codecs.proto.OtherStore;
import io.consenso.tests.codecs.proto.RenamedJob;
import io.consenso.tests.codecs.proto.Size;
import io.consenso.tests.codecs.proto.Store;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class ProtobufCodecTest extends CodecContract {
    private static final Codec<Store> STORES = ProtobufCodec.of(Store.class);

    @Override
    Sample<?> everything(boolean isReversed) {
        Store.Builder counts = Store.newBuilder();
        (isReversed ? List.of("b", "a") : List.of("a", "b")).forEach(key -> counts.putCounts(key, 1));
        Store.Builder store = Store.newBuilder();
        (isReversed ? List.of(2L, 1L) : List.of(1L, 2L)).forEach(key -> store.putParts(key, counts.build()));
        store.addShares(isReversed ? Double.longBitsToDouble(0xfff8_0000_0000_0001L) : Double.NaN)
                .setShare(isReversed ? Float.intBitsToFloat(0xffc0_0001) : Float.NaN)
                .addSizes(Size.LARGE)
                .setJob(Job.newBuilder().setName("j"));
        return new Sample<>(STORES, store.build());
    }

    @Override
    Bytes pinned() {
        String counts = "120e" + "0a050a01611001" + "0a050a01621001";
        return hex("12120801" + counts + "12120802" + counts + "1a08000000000000f87f" + "250000c07f" + "2a0101"
                + "32030a016a");
    }

    @Override
    Sample<?> job() {
        return sample(
                Job.class, Job.newBuilder().setName("a").setSize(Size.LARGE).build());
    }

    @Override
    Sample<?> renamedJob() {
        return sample(
                RenamedJob.class,
                RenamedJob.newBuilder().setTitle("a").setWeight(NewSize.BIG).build());
    }

    @Override
    Sample<?> laterJob(boolean hasOwner, int attempts) {
        LaterJob.Builder job =
                LaterJob.newBuilder().setName("a").setSize(Size.LARGE).setAttempts(attempts);
        return sample(LaterJob.class, (hasOwner ? job.setOwner("") : job).build());
    }

    @Override
    Sample<?> jobWithANewConstant() {
        return sample(
                RenamedJob.class,
                RenamedJob.newBuilder().setWeight(NewSize.HUGE).build());
    }

    @Override
    Sample<?> nested(int depth) {
        Store store = Store.getDefaultInstance();
        for (int i = 0; i < depth; i++) {
            store = Store.newBuilder().setInner(store).build();
        }
        return new Sample<>(STORES, store);
    }

    @Override
    Bytes nestedBytes(int depth) {
        byte[] bytes = new byte[4 * depth];
        int start = bytes.length;
        for (int i = 0; i < depth; i++) {
            int length = bytes.length - start;
            int digits = CodedOutputStream.computeUInt32SizeNoTag(length);
            start -= 1 + digits;
            bytes[start] = 0x3a;
            for (int digit = 0; digit < digits; digit++) {
                bytes[start + 1 + digit] = (byte) (((length >> (7 * digit)) & 0x7f) | (digit < digits - 1 ? 0x80 : 0));
            }
        }
        return Bytes.wrap(bytes).slice(start);
    }

    @Test
    void refusesWhatAParserWouldSkipInANestedMessageAMapOrAList() {
        for (OtherStore.Builder other : List.of(
                OtherStore.newBuilder().setJob(LaterJob.newBuilder().setAttempts(1)),
                OtherStore.newBuilder().putCounts("a", "many"),
                OtherStore.newBuilder().addSizes(NewSize.HUGE))) {
            assertRefused(STORES, Bytes.wrap(other.build().toByteArray()));
        }
    }

    @Test
    void refusesASecondValueOfAFieldOrAOneof() {
        assertRefused(job().codec(), hex("0a0161" + "0a0162"));
        assertRefused(STORES, hex("3200" + "3a00"));
    }

    @Test
    void refusesASecondValueOfAKey() {
        assertRefused(STORES, hex("0a050a01611001" + "0a050a01611002"));
        assertRefused(STORES, hex("0a020a00" + "0a021002"));
        assertRefused(STORES, hex("1200" + "12020800"));
        assertRefused(STORES, hex("12020801" + "1203088100"));
    }

    @Test
    void refusesANumberThatAParserWouldCut() {
        Bytes large = Bytes.wrap(Int64Value.of((1L << 32) + 1).toByteArray());

        assertRefused(ProtobufCodec.of(Int32Value.class), large);
        assertRefused(ProtobufCodec.of(UInt32Value.class), large);
        assertRefused(ProtobufCodec.of(BoolValue.class), hex("0802"));
        assertRefused(job().codec(), hex("108180808010"));
        for (Sample<?> extreme : List.of(
                sample(Int32Value.class, Int32Value.of(Integer.MIN_VALUE)),
                sample(UInt32Value.class, UInt32Value.of(-1)),
                sample(BoolValue.class, BoolValue.of(true)))) {
            assertInterchangeable(extreme, extreme);
        }
    }

    @Test
    void replacesNoCharacter() {
        Sample<?> half = sample(Job.class, Job.newBuilder().setName("a\ud83d").build());
        Sample<?> question = sample(Job.class, Job.newBuilder().setName("a?").build());

        assertThatThrownBy(half::bytes).isInstanceOf(CodecException.class);
        assertInterchangeable(question, question);
        assertRefused(ProtobufCodec.of(EnumValueDescriptorProto.class), hex("0a01ff"));
    }

    @Test
    void readsWhatOtherWritersMayWrite() {
        assertThat(STORES.decode(hex("2801" + "2500000000" + "2800")))
                .isEqualTo(Store.newBuilder()
                        .addSizes(Size.LARGE)
                        .addSizes(Size.SMALL)
                        .build());
    }

    @Test
    void writesNothingThatItWouldRefuse() {
        UnknownFieldSet unknown =
                UnknownFieldSet.newBuilder().mergeVarintField(9, 1).build();
        for (Sample<?> sample : List.of(
                sample(
                        Store.class,
                        Store.newBuilder()
                                .setJob(Job.newBuilder().setUnknownFields(unknown))
                                .build()),
                sample(Job.class, Job.newBuilder().setSizeValue(7).build()),
                sample(NamePart.class, NamePart.newBuilder().buildPartial()))) {
            assertThatThrownBy(sample::bytes).isInstanceOf(CodecException.class);
        }
    }

    @Test
    void needsAGeneratedClass() {
        assertThatThrownBy(() -> ProtobufCodec.of(DynamicMessage.class)).hasMessageContaining("generated message");
        assertThatThrownBy(() -> ProtobufCodec.of(Message.class)).hasMessageContaining("generated message");
    }

    private static <T extends Message> Sample<T> sample(Class<T> type, T value) {
        return new Sample<>(ProtobufCodec.of(type), value);
    }

    private static Bytes hex(String digits) {
        return Bytes.wrap(HexFormat.of().parseHex(digits));
    }
}
