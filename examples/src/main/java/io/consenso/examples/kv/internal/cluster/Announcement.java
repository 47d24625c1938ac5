// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv.internal.cluster;

import io.consenso.Bytes;
import io.consenso.ForeignText;
import io.consenso.PeerId;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * What a node tells the others about itself.
 *
 * @param partitions how many partitions there are
 * @param held the partitions of which it has a copy
 * @param led the epoch of each partition that it leads and serves
 */
record Announcement(ClusterNode node, int partitions, Fullness fullness, Set<Integer> held, Map<Integer, Long> led) {
    private static final int FORMAT = 1;

    Announcement {
        held = Set.copyOf(held);
        led = Map.copyOf(led);
    }

    @SuppressWarnings("EnumOrdinal") // the order of the constants is fixed
    Bytes encode() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeByte(FORMAT);
            out.writeUTF(node.host());
            out.writeShort(node.port());
            out.writeShort(node.peerPort());
            out.writeShort(partitions);
            out.writeByte(fullness.ordinal());
            out.writeShort(held.size());
            for (int partition : held) {
                out.writeShort(partition);
            }
            out.writeShort(led.size());
            for (Map.Entry<Integer, Long> lead : led.entrySet()) {
                out.writeShort(lead.getKey());
                out.writeLong(lead.getValue());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return Bytes.wrap(bytes.toByteArray());
    }

    /** Returns empty if the bytes are invalid. Ignores further bytes, so that a later build can add fields. */
    @SuppressWarnings("EnumOrdinal") // the order of the constants is fixed
    static Optional<Announcement> decode(PeerId from, Bytes bytes) {
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes.toArray()))) {
            if (in.readByte() != FORMAT) {
                return Optional.empty();
            }
            ClusterNode node = new ClusterNode(
                    from, ForeignText.line(in.readUTF()), in.readUnsignedShort(), in.readUnsignedShort());
            int partitions = in.readUnsignedShort();
            Fullness fullness = Fullness.values()[in.readUnsignedByte()];
            Set<Integer> held = new HashSet<>();
            for (int left = in.readUnsignedShort(); left > 0; left--) {
                held.add(Objects.checkIndex(in.readUnsignedShort(), partitions));
            }
            Map<Integer, Long> led = new HashMap<>();
            for (int left = in.readUnsignedShort(); left > 0; left--) {
                led.put(Objects.checkIndex(in.readUnsignedShort(), partitions), in.readLong());
            }
            return Optional.of(new Announcement(node, partitions, fullness, held, led));
        } catch (IOException | IndexOutOfBoundsException _) {
            return Optional.empty();
        }
    }
}
