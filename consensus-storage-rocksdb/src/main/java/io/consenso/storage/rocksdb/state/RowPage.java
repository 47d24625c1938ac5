// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.state;

import io.consenso.ConsensusException;
import io.consenso.storage.rocksdb.internal.state.rows.Fields;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Some consecutive rows of a range; see {@link TableReader#page}. Immutable, and valid after the call that has read it.
 *
 * @param <K> the keys
 * @param <V> the values
 */
public final class RowPage<K, V> {
    private static final int FORMAT = 1;
    private static final int HEADER_BYTES = 1 + Integer.BYTES;

    private final List<Map.Entry<K, V>> rows;
    private final @Nullable String next;

    private RowPage(List<Map.Entry<K, V>> rows, @Nullable String next) {
        this.rows = rows;
        this.next = next;
    }

    static <K, V> RowPage<K, V> read(TableReader tables, Range<K, V> range, int rowsMax, @Nullable String token) {
        if (rowsMax < 1) {
            throw new IllegalArgumentException("a page has at least one row, not " + rowsMax);
        }
        Range<K, V> rest = token == null || token.isEmpty()
                ? range
                : range.with(range.keys().after(positionIn(token, range)));
        List<Map.Entry<K, V>> found = tables.scan(rest).limit(rowsMax + 1L).toList();
        return found.size() <= rowsMax
                ? new RowPage<>(found, null)
                : new RowPage<>(found.subList(0, rowsMax), token(range, range.positionOf(found.get(rowsMax - 1))));
    }

    /** A token has its format, a checksum that also covers the range, and the position of the last row. */
    private static String token(Range<?, ?> range, byte[] position) {
        var checksum = new CRC32C();
        checksum.update(range.keys()
                .writeTo(new Fields().text(range.family()))
                .number(range.keys().isDescending ? 1 : 0)
                .raw(position)
                .toArray());
        byte[] token = ByteBuffer.allocate(HEADER_BYTES + position.length)
                .put((byte) FORMAT)
                .putInt((int) checksum.getValue())
                .put(position)
                .array();
        return Base64.getUrlEncoder().withoutPadding().encodeToString(token);
    }

    private static byte[] positionIn(String token, Range<?, ?> range) {
        byte[] decoded;
        try {
            decoded = Base64.getUrlDecoder().decode(token);
        } catch (IllegalArgumentException _) {
            throw badToken();
        }
        byte[] position = Arrays.copyOfRange(decoded, Math.min(HEADER_BYTES, decoded.length), decoded.length);
        if (!token(range, position).equals(token)) {
            throw badToken();
        }
        return position;
    }

    private static ConsensusException.Rejected badToken() {
        return new ConsensusException.Rejected("BAD_TOKEN", "the token is damaged, or belongs to another range");
    }

    /** Returns the rows in the order of the range. */
    public List<Map.Entry<K, V>> rows() {
        return rows;
    }

    /** Returns the values of the rows. */
    public List<V> values() {
        return rows.stream().map(Map.Entry::getValue).toList();
    }

    /**
     * Returns the token for the next page, or empty if no row follows. It needs no escaping in a URL, and works on every
     * member until a migration changes the keys. It is not encrypted, and contains the keys of the last row. A forged token
     * cannot lead out of the range.
     */
    public Optional<String> next() {
        return Optional.ofNullable(next);
    }
}
