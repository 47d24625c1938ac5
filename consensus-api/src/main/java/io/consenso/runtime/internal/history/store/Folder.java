// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.history.store;

import io.consenso.Bytes;
import io.consenso.spi.ArchiveStore;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** The objects below a prefix. Each has a magic number, a version, and a checksum that also covers its key. */
record Folder(ArchiveStore store, String prefix) {
    /** The content of a chunk has at most this length. So has a segment, unless it is a single entry. */
    static final int OBJECT_BYTES = 4 << 20;

    /** Matches what {@link #number} returns. */
    static final String NUMBER = "([0-8]\\d{18})";

    private static final Bytes HEADER = Bytes.ofUtf8("CNSOARC1");
    private static final int PAGE_KEYS = 1000;

    interface Encoder {
        void writeTo(DataOutputStream out) throws IOException;
    }

    interface Decoder<T> {
        T read(ByteBuffer in) throws IOException;
    }

    /** Pads a number, so that keys sort by it. */
    static String number(long value) {
        return String.format(Locale.ROOT, "%019d", value);
    }

    static void writeBytes(DataOutputStream out, Bytes bytes) throws IOException {
        out.writeInt(bytes.length());
        bytes.writeTo(out);
    }

    static Bytes readBytes(ByteBuffer in) {
        int length = in.getInt();
        Bytes bytes = Bytes.of(in.slice(in.position(), length));
        in.position(in.position() + length);
        return bytes;
    }

    Folder child(String name) {
        return new Folder(store, prefix + name + "/");
    }

    void put(String name, Encoder encoder) throws IOException {
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        encoder.writeTo(new DataOutputStream(content));
        put(name, Bytes.wrap(content.toByteArray()));
    }

    void put(String name, Bytes content) throws IOException {
        store.put(prefix + name, Bytes.concat(List.of(HEADER, content, checksum(name, HEADER, content))));
    }

    <T> T get(String name, Decoder<T> decoder) throws IOException {
        return find(name, decoder)
                .orElseThrow(() -> new ArchiveDamageException("the object " + prefix + name + " is missing"));
    }

    <T> Optional<T> find(String name, Decoder<T> decoder) throws IOException {
        Bytes object = store.get(prefix + name).orElse(null);
        if (object == null) {
            return Optional.empty();
        }
        int end = object.length() - Integer.BYTES;
        if (end < HEADER.length() || !object.slice(end).equals(checksum(name, object.slice(0, end)))) {
            throw damaged(name);
        } else if (!object.slice(0, HEADER.length()).equals(HEADER)) {
            throw new IOException("the object " + prefix + name + " has a newer format; use a newer build");
        }
        try {
            return Optional.of(decoder.read(object.slice(HEADER.length(), end).asByteBuffer()));
        } catch (BufferUnderflowException | IndexOutOfBoundsException | IllegalArgumentException _) {
            throw damaged(name);
        }
    }

    /** Announces the name that is read next, and those that probably follow. */
    void expect(Stream<String> names) {
        if (store instanceof ReadAheadStore reader) {
            reader.expect(names.map(prefix::concat));
        }
    }

    ArchiveDamageException damaged(String name) {
        return new ArchiveDamageException("the object " + prefix + name + " is damaged");
    }

    private Bytes checksum(String name, Bytes... parts) {
        CRC32C crc = new CRC32C();
        Bytes.ofUtf8(prefix + name).updateChecksum(crc);
        Stream.of(parts).forEach(part -> part.updateChecksum(crc));
        return Bytes.ofLong(crc.getValue()).slice(Integer.BYTES);
    }

    void delete(String name) throws IOException {
        store.delete(prefix + name);
    }

    /** Lists the names that match and sort after this one. Other files, such as those of an editor, are ignored. */
    Listing list(Pattern names, String after) {
        return new Listing(names, prefix + after);
    }

    /** Fetches growing pages on demand, because a search needs only the first name. */
    final class Listing {
        private final Pattern names;
        private final Deque<String> page = new ArrayDeque<>();
        private String after;
        private int pageKeys = 32;
        private boolean hasMore = true;

        private Listing(Pattern names, String after) {
            this.names = names;
            this.after = after;
        }

        /** Returns null at the end. */
        @Nullable
        Matcher next() throws IOException {
            while (hasMore || !page.isEmpty()) {
                if (page.isEmpty()) {
                    page.addAll(store.list(prefix, after, pageKeys));
                    hasMore = page.size() >= pageKeys;
                    pageKeys = PAGE_KEYS;
                } else {
                    after = page.remove();
                    Matcher name = names.matcher(after.substring(prefix.length()));
                    if (name.matches()) {
                        return name;
                    }
                }
            }
            return null;
        }

        /** Announces that the objects are read in order, beginning with the one that {@link #next} has returned. */
        void expectRest() {
            expect(Stream.concat(Stream.of(after), page.stream())
                    .map(key -> key.substring(prefix.length()))
                    .filter(names.asMatchPredicate()));
        }

        List<Matcher> all() throws IOException {
            List<Matcher> all = new ArrayList<>();
            for (Matcher name = next(); name != null; name = next()) {
                all.add(name);
            }
            return all;
        }
    }
}
