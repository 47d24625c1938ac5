// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.wire;

import io.consenso.Bytes;
import io.consenso.Version;
import io.consenso.spi.Frame;
import io.consenso.spi.MalformedFrameException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The prefix of every frame. It contains the storage ids of the sender and the receiver. A replica may lose its storage
 * while a frame is on its way. Frames to the old storage must not be processed with the new one, and an answer
 * counts only for the storage that has sent it.
 *
 * @param kind the type of the content
 * @param storageId the sender's {@link io.consenso.spi.Storage#storageId()}
 * @param addressee the receiver's storage id, as known to the sender, or {@link #ANY_STORAGE}
 * @param version the version that the sender supports
 * @param disks the state of the disks, in frames of the engine
 * @param slowdown that of the sender's {@link EngineClock}, in frames of the engine
 * @param content a slice of the frame
 */
public record Envelope(
        Kind kind, long storageId, long addressee, Version version, Disks disks, int slowdown, Bytes content) {
    /** The frame may be processed with any storage of the receiver. */
    public static final long ANY_STORAGE = 0;

    /** The sender counts no storage under the receiver's name. The receiver drops the frame and introduces itself. */
    public static final long NO_STORAGE = Long.MIN_VALUE;

    /** The number of bytes before the content. */
    public static final int LENGTH = 40;

    /** A frame of the engine with a {@link DigestSample} before its content. */
    private static final byte ENGINE_WITH_DIGEST = 0x41;

    private static final int DIGEST_LENGTH = Long.BYTES + Integer.BYTES;
    private static final int SLOWDOWN_BITS = 0x70;
    private static final Kind[] KINDS = Kind.values();
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    // The positions of the fields in the prefix.
    private static final int STORAGE_AT = 1;
    private static final int ADDRESSEE_AT = 9;
    private static final int VERSION_AT = 17;
    private static final int OWN_COUNT_AT = 23;
    private static final int SEEN_COUNT_AT = 31;

    /**
     * What the sender knows about the disks.
     *
     * @param ownCount its durable {@linkplain WriteCounts write count}
     * @param seenCount the highest write count that it has seen of the receiver's storage
     * @param flags the bits of {@link PeerFlag}
     */
    public record Disks(long ownCount, long seenCount, byte flags) {
        static final Disks UNKNOWN = new Disks(0, 0, (byte) 0);
    }

    /** The type of the content. */
    public enum Kind {
        /** A message of the engine. */
        ENGINE(1),
        /** Commands for the leader. */
        FORWARD(2),
        /** A request for a chunk of a snapshot. */
        SNAPSHOT_REQUEST(3),
        /** A chunk of a snapshot. */
        SNAPSHOT_CHUNK(4),
        /** The receiver has sent a frame from a storage that differs from the one that the sender knows. */
        STORAGE_MISMATCH(5),
        /** The sender replaces the storage that the receiver knows. Release 0.8 still sends it, and receivers ignore it. */
        STORAGE_REPLACED(6),
        /** The sender introduces itself. */
        HELLO(7),
        /** The reply to HELLO. What it says is durable. */
        HELLO_CONFIRMED(8),
        /** The receiver was started with other voters or settings than the sender. */
        CONFIG_MISMATCH(9),
        /** The leader asks the receiver to sleep. */
        SLEEP(10),
        /** The sender sleeps. This is the reply to SLEEP. */
        ASLEEP(11),
        /** The sender is awake and needs the leader. With content, it is one of the {@link StopNotices}. */
        WAKE(12),
        /** The receiver is not a member any more. This is the reply to its WAKE. */
        REMOVED(13),
        /** The recent digests of the sender. */
        DIGESTS(14),
        /** A step of the search for a successor of a leader that cannot commit. */
        SUCCESSION(15),
        /** A question for the wall clock of the receiver, or the answer. */
        CLOCK(16),
        /** A question to the leader, which entries a member still lacks, or the answer. */
        LOG_NEED(17),
        /** The leader asks whether the receiver can use the result of a migration. */
        MIGRATION_QUESTION(40),
        /** The reply to MIGRATION_QUESTION. */
        MIGRATION_ANSWER(41),
        /** The leader asks a member to take its state before the version rises, or the member confirms that. */
        CONVERGENCE(45),
        /** A question for the digest of the receiver at an entry, or the answer. */
        OUTCOME(50);

        private final byte code;

        Kind(int code) {
            this.code = (byte) code;
        }

        /** Returns the first byte of the frames of this kind. */
        public byte code() {
            return code;
        }

        /** Returns whether frames of this kind find out who the sender is, so that any storage may send them. */
        public boolean isAboutStorages() {
            return switch (this) {
                case STORAGE_MISMATCH, STORAGE_REPLACED, HELLO, HELLO_CONFIRMED, CONFIG_MISMATCH -> true;
                case ENGINE,
                        FORWARD,
                        SNAPSHOT_REQUEST,
                        SNAPSHOT_CHUNK,
                        SLEEP,
                        ASLEEP,
                        WAKE,
                        REMOVED,
                        DIGESTS,
                        SUCCESSION,
                        CLOCK,
                        LOG_NEED,
                        MIGRATION_QUESTION,
                        MIGRATION_ANSWER,
                        CONVERGENCE,
                        OUTCOME -> false;
            };
        }

        /** Returns whether the frame has this kind, without parsing it. */
        public boolean isOf(Bytes frame) {
            return !frame.isEmpty() && (frame.get(0) == code || (this == ENGINE && hasDigest(frame)));
        }

        private static Kind of(byte code) throws MalformedFrameException {
            if (code == ENGINE_WITH_DIGEST) {
                return ENGINE;
            }
            for (Kind kind : KINDS) {
                if (kind.code == code) {
                    return kind;
                }
            }
            throw new MalformedFrameException("unknown frame kind: " + code);
        }
    }

    /** Returns the prefix for frames of one kind between two storages. */
    public static Bytes prefix(Kind kind, long storageId, long addressee, Version version) {
        return prefix(kind, storageId, addressee, version, Disks.UNKNOWN, 0);
    }

    /** Returns a prefix with the state of the sender. The slowdown and the flags share the last byte. */
    public static Bytes prefix(Kind kind, long storageId, long addressee, Version version, Disks disks, int slowdown) {
        return prefix(
                kind,
                storageId,
                addressee,
                version,
                disks.ownCount(),
                disks.seenCount(),
                lastByte(slowdown, disks.flags()));
    }

    /** Does the same without objects for the arguments. */
    public static Bytes prefix(
            Kind kind, long storageId, long addressee, Version version, long ownCount, long seenCount, byte last) {
        byte[] prefix = new byte[LENGTH];
        prefix[0] = kind.code;
        LONG.set(prefix, STORAGE_AT, storageId);
        LONG.set(prefix, ADDRESSEE_AT, addressee);
        // The next field overwrites the rest.
        LONG.set(
                prefix,
                VERSION_AT,
                (long) version.library() << 48 | Integer.toUnsignedLong(version.application()) << 16);
        LONG.set(prefix, OWN_COUNT_AT, ownCount);
        LONG.set(prefix, SEEN_COUNT_AT, seenCount);
        prefix[LENGTH - 1] = last;
        return Bytes.wrap(prefix);
    }

    /** Returns the last byte of a prefix. */
    public static byte lastByte(int slowdown, byte flags) {
        return (byte) (slowdown << 4 | flags);
    }

    /** The fields of a prefix other than the write counts. They are the same in most frames of a sender. */
    public record Constants(long storageId, long addressee, long version, byte last) {
        /** The frame must be a valid one of the engine. */
        public static Constants of(Bytes frame) {
            return new Constants(
                    longAt(frame, STORAGE_AT), longAt(frame, ADDRESSEE_AT), versionOf(frame), frame.get(LENGTH - 1));
        }

        private static long versionOf(Bytes frame) {
            return longAt(frame, VERSION_AT) >>> 16;
        }

        /** Returns whether a frame of the engine has these fields, or a FORWARD frame, whose last byte is unused. */
        public boolean matches(Bytes frame) {
            return frame.length() >= contentAt(frame)
                    && (Kind.ENGINE.isOf(frame) ? last == frame.get(LENGTH - 1) : Kind.FORWARD.isOf(frame))
                    && storageId == longAt(frame, STORAGE_AT)
                    && addressee == longAt(frame, ADDRESSEE_AT)
                    && version == versionOf(frame);
        }
    }

    /** Returns {@link Disks#ownCount} of a valid frame. */
    public static long ownCount(Bytes frame) {
        return longAt(frame, OWN_COUNT_AT);
    }

    /** Returns {@link Disks#seenCount} of a valid frame. */
    public static long seenCount(Bytes frame) {
        return longAt(frame, SEEN_COUNT_AT);
    }

    /** Returns the prefix of a frame of the engine with a digest added. */
    public static Bytes withDigest(Bytes prefix, DigestSample sample) {
        ByteBuffer longer = ByteBuffer.allocate(LENGTH + DIGEST_LENGTH);
        prefix.copyTo(longer);
        return Bytes.wrap(longer.putLong(sample.index())
                .putInt(sample.digest())
                .put(0, ENGINE_WITH_DIGEST)
                .array());
    }

    /** Returns the digest in a valid frame, if it has one. */
    public static @Nullable DigestSample digest(Bytes frame) {
        return hasDigest(frame)
                ? new DigestSample(
                        longAt(frame, LENGTH),
                        frame.slice(LENGTH + Long.BYTES).asByteBuffer().getInt())
                : null;
    }

    /** Returns the content of a frame. It is empty if the frame is too short. */
    public static Bytes content(Bytes frame) {
        return frame.slice(Math.min(frame.length(), contentAt(frame)));
    }

    private static int contentAt(Bytes frame) {
        return hasDigest(frame) ? LENGTH + DIGEST_LENGTH : LENGTH;
    }

    private static boolean hasDigest(Bytes frame) {
        return !frame.isEmpty() && frame.get(0) == ENGINE_WITH_DIGEST;
    }

    private static long longAt(Bytes frame, int position) {
        return frame.slice(position, position + Long.BYTES).toLong();
    }

    /** Returns whether a replica with this storage may process the frame. */
    public boolean isFor(long storage) {
        return addressee == ANY_STORAGE || addressee == storage;
    }

    public static Frame frame(Bytes prefix, Frame content) {
        List<Bytes> rest = content.parts();
        if (rest.size() == 1) {
            return new Frame(List.of(prefix, rest.get(0)));
        } else if (rest.size() == 2) {
            return new Frame(List.of(prefix, rest.get(0), rest.get(1)));
        }
        List<Bytes> parts = new ArrayList<>(content.parts().size() + 1);
        parts.add(prefix);
        parts.addAll(content.parts());
        return new Frame(parts);
    }

    public static Envelope parse(Bytes frame) throws MalformedFrameException {
        if (frame.length() < contentAt(frame)) {
            throw new MalformedFrameException("the frame is too short: " + frame.length() + " bytes");
        }
        ByteBuffer fields = frame.asByteBuffer();
        int last = Byte.toUnsignedInt(fields.get(fields.position() + LENGTH - 1));
        return new Envelope(
                Kind.of(fields.get()),
                fields.getLong(),
                fields.getLong(),
                new Version(Short.toUnsignedInt(fields.getShort()), fields.getInt()),
                new Disks(fields.getLong(), fields.getLong(), (byte) (last & ~SLOWDOWN_BITS)),
                (last & SLOWDOWN_BITS) >> 4,
                content(frame));
    }
}
