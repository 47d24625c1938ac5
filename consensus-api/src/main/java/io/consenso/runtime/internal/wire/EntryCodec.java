// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.wire;

import io.consenso.Bytes;
import io.consenso.GroupIdentity;
import io.consenso.Version;
import io.consenso.runtime.proto.Block;
import io.consenso.runtime.proto.ConsumerChange;
import io.consenso.runtime.proto.EntryHeader;
import io.consenso.runtime.proto.EntryHeaderOrBuilder;
import io.consenso.runtime.proto.GroupVersion;
import io.consenso.runtime.proto.LeaseStamp;
import io.consenso.runtime.proto.Style;
import io.consenso.spi.Entry;
import io.consenso.spi.MalformedFrameException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes the payload of a COMMANDS entry: a varint length, an {@link EntryHeader}, the commands of all
 * blocks, and a seal.
 */
public final class EntryCodec {
    private EntryCodec() {}

    /**
     * A decoded payload.
     *
     * @param timeMillis the time that the leader has set, which may be lower than that of earlier entries
     * @param seed the seed that the leader has set
     * @param style the replication style, which determines the content of the blocks
     * @param base the index of the last entry that changed the state on which the updates were computed; 0 in other
     *     styles
     * @param version the version that the group has from this entry on; empty if the entry does not change it
     * @param identity the identity that the group has from this entry on; empty if the entry does not change it
     * @param isCheck whether the replicas digest their states after the entry
     * @param blocks the blocks, in order; their bytes are slices of the payload
     * @param seal the outcomes of earlier entries; may be empty
     * @param lease null if the entry does not advance the lease clock
     * @param consumers the changes of named consumers
     */
    public record Batch(
            long timeMillis,
            long seed,
            Style style,
            long base,
            Optional<Version> version,
            Optional<GroupIdentity> identity,
            boolean isCheck,
            List<CommandBlock> blocks,
            Bytes seal,
            @Nullable LeaseStamp lease,
            List<ConsumerChange> consumers) {
        /** Returns the log time after this entry. One with an identity leaves it, because an upgrade must not end sessions. */
        public long logMillisAfter(long beforeMillis) {
            return Math.max(beforeMillis, identity.isPresent() ? 0 : timeMillis);
        }

        /** Returns whether the entry has a seal, but neither commands nor a version. */
        public boolean isOnlySeal() {
            return blocks.isEmpty() && version.isEmpty() && !seal.isEmpty();
        }
    }

    /** Encodes commands for active replication. */
    public static Bytes encode(Work work) {
        Bytes plain = PlainEntries.encode(work);
        return plain != null ? plain : encodeAnyForm(work);
    }

    static Bytes encodeAnyForm(Work work) {
        return encode(
                header(work.lease()).setTimeMillis(work.timeMillis()).setSeed(work.seed()), work.blocks(), work.seal());
    }

    /** Encodes an entry that the leader has prepared. */
    public static Bytes encode(Style style, PreparedEntry prepared, Bytes seal) {
        EntryHeader.Builder header = EntryHeader.newBuilder()
                .setTimeMillis(prepared.timeMillis())
                .setSeed(prepared.seed())
                .setStyle(style)
                .setBase(prepared.base());
        return encode(header, prepared.blocks(), seal);
    }

    /** Returns whether an entry without commands changes what a restore gives. A seal belongs to the commands before it. */
    public static boolean needsTime(EntryHeaderOrBuilder header) {
        return header.hasVersion() || header.getConsumersCount() > 0;
    }

    /**
     * Returns whether an entry only advances the log time, so that data expires. Such an entry repeats the version of the
     * group, which keeps timers from firing. The only other entry with a version and a time sets an identity.
     */
    public static boolean isExpiry(Entry entry) {
        try {
            EntryHeader header = entry.kind() == Entry.Kind.COMMANDS
                    ? Headers.parse(entry.payload(), EntryHeader.parser()).header()
                    : EntryHeader.getDefaultInstance();
            return header.hasVersion() && header.getTimeMillis() > 0 && !header.hasIdentity();
        } catch (MalformedFrameException _) {
            // The apply lane reports it.
            return false;
        }
    }

    /** Returns when the leader appended an entry, or 0 if that is unknown. Empty if the entry needs no time. */
    public static OptionalLong appendedMillis(Bytes payload) throws MalformedFrameException {
        EntryHeader header = Headers.parse(payload, EntryHeader.parser()).header();
        long millis = Math.max(header.getTimeMillis(), header.getAppendedMillis());
        return millis > 0 || needsTime(header) ? OptionalLong.of(millis) : OptionalLong.empty();
    }

    /** Returns how many bytes of a payload are changes of named consumers. */
    public static int consumerBytes(Bytes payload) throws MalformedFrameException {
        return decode(payload).consumers().stream()
                .mapToInt(change -> 2 + change.getSerializedSize())
                .sum();
    }

    private static EntryHeader.Builder header(@Nullable LeaseStamp lease) {
        return lease == null
                ? EntryHeader.newBuilder()
                : EntryHeader.newBuilder().setLease(lease);
    }

    public static GroupVersion toProto(Version version) {
        return GroupVersion.newBuilder()
                .setLibrary(version.library())
                .setApplication(version.application())
                .build();
    }

    /** Decodes a version. The default message is the first version. */
    public static Version fromProto(GroupVersion version) {
        return new Version(version.getLibrary(), version.getApplication()).union(Version.FIRST);
    }

    public static Bytes encode(EntryHeader.Builder header, List<CommandBlock> blocks, Bytes seal) {
        int payload = seal.length();
        for (CommandBlock block : blocks) {
            header.addBlocks(toProto(block));
            payload += block.commands().length();
        }
        byte[] encoded = Headers.withRoomFor(header.build(), payload);
        int position = encoded.length - payload;
        for (CommandBlock block : blocks) {
            block.commands().copyTo(encoded, position);
            position += block.commands().length();
        }
        seal.copyTo(encoded, position);
        return Bytes.wrap(encoded);
    }

    public static Batch decode(Bytes payload) throws MalformedFrameException {
        Batch plain = PlainEntries.decode(payload);
        return plain != null ? plain : decodeAnyForm(payload);
    }

    static Batch decodeAnyForm(Bytes payload) throws MalformedFrameException {
        Headers.Parsed<EntryHeader> parsed = Headers.parse(payload, EntryHeader.parser());
        EntryHeader header = parsed.header();
        List<CommandBlock> blocks = new ArrayList<>(header.getBlocksCount());
        Bytes rest = parsed.rest();
        int position = 0;
        for (Block block : header.getBlocksList()) {
            int length = block.getBytes();
            if (length < 0 || length > rest.length() - position) {
                throw new MalformedFrameException(
                        "a block of " + length + " bytes is longer than the rest of its entry");
            }
            blocks.add(fromProto(block, rest.slice(position, position + length)));
            position += length;
        }
        return new Batch(
                header.getTimeMillis(),
                header.getSeed(),
                header.getStyle(),
                header.getBase(),
                header.hasVersion() ? Optional.of(fromProto(header.getVersion())) : Optional.empty(),
                header.hasIdentity() ? Optional.of(IdentityCodec.decode(header.getIdentity())) : Optional.empty(),
                header.getCheck(),
                blocks,
                rest.slice(position),
                header.hasLease() ? header.getLease() : null,
                header.getConsumersList());
    }

    /** Returns how many bytes of a payload its stamp for the lease clock takes, with the tag and the length. */
    public static int leaseStampBytes(Bytes payload) throws MalformedFrameException {
        LeaseStamp lease = decode(payload).lease();
        return lease == null ? 0 : 2 + lease.getSerializedSize();
    }

    public static Block toProto(CommandBlock block) {
        Block.Builder proto = Block.newBuilder()
                .setSession(block.session())
                .setFloor(block.floor())
                .setFirstSequence(block.first())
                .setBytes(block.commands().length())
                .addAllRejections(block.rejections())
                .setAttempt(block.attempt());
        block.open().ifPresent(proto::setOpen);
        return proto.build();
    }

    public static CommandBlock fromProto(Block block, Bytes commands) {
        return new CommandBlock(
                block.getSession(),
                block.getFloor(),
                block.getFirstSequence(),
                block.getAttempt(),
                commands,
                List.copyOf(block.getRejectionsList()),
                block.hasOpen() ? Optional.of(block.getOpen()) : Optional.empty());
    }
}
