// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.history.store;

import io.consenso.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;

/** The object that lists the parts of a snapshot. Replicas may write different content for one index. */
record Manifest(ArchivedHistory history, LogPoint point, String name) implements RecordedHistory.Snapshot {
    private static final Pattern NAME = Pattern.compile(Folder.NUMBER + "-(\\d{1,18})-[0-9a-f]{8}");

    static List<Manifest> list(ArchivedHistory history) throws IOException {
        return history.manifests.list(NAME, "").all().stream()
                .map(name -> new Manifest(
                        history,
                        new LogPoint(Long.parseLong(name.group(1)), Long.parseLong(name.group(2))),
                        name.group()))
                .toList();
    }

    static Manifest write(ArchivedHistory history, LogPoint point, SnapshotTime time, List<StoredPart> parts)
            throws IOException {
        ByteBuffer out = ByteBuffer.allocate(parts.size() * (3 * Long.BYTES + Integer.BYTES));
        for (StoredPart stored : parts) {
            SnapshotPart part = stored.part();
            out.putLong(stored.uploadIndex())
                    .putLong(part.id())
                    .putLong(part.length())
                    .putInt(part.checksum());
        }
        Bytes content = Bytes.wrap(out.array());
        String name = Folder.number(point.index()) + "-" + point.timeMillis() + "-"
                + HexFormat.of().toHexDigits(content.crc32c());
        // First, because a manifest without a time counts as one of an older release.
        time.write(history, name);
        history.manifests.put(name, content);
        return new Manifest(history, point, name);
    }

    List<StoredPart> parts() throws IOException {
        return history.manifests.get(name, in -> {
            List<StoredPart> parts = new ArrayList<>();
            while (in.hasRemaining()) {
                parts.add(new StoredPart(in.getLong(), new SnapshotPart(in.getLong(), in.getLong(), in.getInt())));
            }
            return parts;
        });
    }

    /** Returns whether this manifest is intact and all its chunks exist. Reads no chunk. */
    boolean isComplete() throws IOException {
        try {
            for (StoredPart part : parts()) {
                if (!part.isComplete(history.chunks)) {
                    return false;
                }
            }
            return true;
        } catch (ArchiveDamageException _) {
            return false;
        }
    }

    @Override
    public long index() {
        return point.index();
    }

    @Override
    public long timeMillis() {
        return point.timeMillis();
    }

    @Override
    public InputStream open() throws IOException {
        return new ChunkStream(history.chunks, parts());
    }
}
