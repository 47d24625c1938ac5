// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.files;

import io.consenso.runtime.internal.files.ListedFile.Kind;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The files of a snapshot that is a directory, sorted by name. In the snapshot's stream, the list follows the header,
 * and the contents of the files follow the list.
 */
public record FileList(List<ListedFile> files) {
    static final int FILES_MAX = 1 << 18;

    /** No sum of valid lengths overflows. */
    private static final long FILE_BYTES_MAX = 1L << 44;

    public FileList {
        files = List.copyOf(files);
    }

    /** Returns the files whose content is stored. An empty file is only an entry of the list. */
    List<ListedFile> stored() {
        return files.stream().filter(file -> file.length() > 0).toList();
    }

    Set<String> keys() {
        return stored().stream().map(ListedFile::key).collect(Collectors.toSet());
    }

    long bytes() {
        return files.stream().mapToLong(ListedFile::length).sum();
    }

    /** Returns the checksum of some data followed by the contents of the files. */
    int checksumAfter(int checksum) {
        int joined = checksum;
        for (ListedFile file : files) {
            joined = Checksums.joined(joined, file.checksum(), file.length());
        }
        return joined;
    }

    @SuppressWarnings("EnumOrdinal") // the order of the kinds is part of the stored format
    public void writeTo(OutputStream target) throws IOException {
        DataOutputStream out = new DataOutputStream(target);
        out.writeInt(files.size());
        for (ListedFile file : files) {
            out.writeShort(file.name().length());
            out.writeBytes(file.name());
            out.writeByte(file.kind().ordinal());
            out.writeLong(file.id());
            out.writeLong(file.length());
            out.writeInt(file.checksum());
        }
    }

    /** Reads a list, and nothing after it. Throws {@link IOException} unless a directory can be built from it. */
    public static FileList read(InputStream source) throws IOException {
        DataInputStream in = new DataInputStream(source);
        try {
            int count = in.readInt();
            require(count >= 0 && count <= FILES_MAX, "it has " + count + " entries");
            List<ListedFile> files = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                files.add(readFile(in));
            }
            return checked(files);
        } catch (EOFException e) {
            throw new IOException("the list of files is incomplete", e);
        }
    }

    @SuppressWarnings("EnumOrdinal") // as above
    private static ListedFile readFile(DataInputStream in) throws IOException {
        int nameBytes = in.readUnsignedShort();
        require(nameBytes <= ListedFile.NAME_BYTES_MAX, "a name is too long");
        String name = new String(in.readNBytes(nameBytes), StandardCharsets.ISO_8859_1);
        int kind = in.readUnsignedByte();
        require(kind < Kind.values().length, "a file is of an unknown kind");
        return new ListedFile(name, Kind.values()[kind], in.readLong(), in.readLong(), in.readInt());
    }

    /** Returns a list that {@link #read} accepts, or throws. */
    static FileList checked(List<ListedFile> files) throws IOException {
        require(files.size() <= FILES_MAX, "it has " + files.size() + " entries");
        Set<String> names = new HashSet<>();
        Set<Long> ids = new HashSet<>();
        String previous = "";
        for (ListedFile file : files) {
            String name = file.name();
            require(ListedFile.isValid(name), "a name is no relative path of printable ASCII");
            require(previous.compareTo(name) < 0, name + " is repeated or out of order");
            for (int end = name.indexOf('/'); end >= 0; end = name.indexOf('/', end + 1)) {
                require(!names.contains(name.substring(0, end)), "a file is within another one");
            }
            long bytesMax = file.kind() == Kind.EMPTY_DIRECTORY ? 0 : FILE_BYTES_MAX;
            require(file.length() >= 0 && file.length() <= bytesMax, name + " has a wrong length");
            require(
                    file.length() > 0 ? ids.add(file.id()) : file.checksum() == 0,
                    name + " has a wrong id or checksum");
            names.add(name);
            previous = name;
        }
        return new FileList(files);
    }

    private static void require(boolean isValid, String problem) throws IOException {
        if (!isValid) {
            throw new IOException("the list of files is invalid: " + problem);
        }
    }
}
