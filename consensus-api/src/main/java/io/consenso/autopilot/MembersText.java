// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.autopilot;

import io.consenso.Addresses;
import io.consenso.ForeignText;
import io.consenso.PeerId;
import io.consenso.Words;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;

/** Reads a list of members as people write it. */
final class MembersText {
    private static final Logger LOG = ForeignText.logger(Autopilot.class);
    private static final int FILE_BYTES_MAX = 64 << 10;

    /** A file is read twice per second, so only a changed text causes a warning. */
    private volatile String lastText = "";

    Map<PeerId, String> parse(String text) {
        List<String> warnings = new ArrayList<>();
        List<String> items = Words.wantedPeers(text, warnings::add);
        String list = items.stream().map(Addresses::withoutRole).collect(Collectors.joining(","));
        Iterator<String> item = items.iterator();
        Map<PeerId, String> members = new TreeMap<>();
        Addresses.parsePeers(list).forEach((id, parsed) -> {
            String address = Addresses.format(parsed);
            members.put(id, Addresses.isStandby(item.next()) ? Addresses.asStandby(address) : address);
        });
        Wanted.requireVoter(members);
        if (!warnings.isEmpty() && !text.equals(lastText)) {
            LOG.warn("the wanted members are only {}: {}", members.keySet(), warnings.getFirst());
        }
        lastText = text;
        return Collections.unmodifiableMap(members);
    }

    Map<PeerId, String> read(Path path) throws IOException {
        if (!Files.isRegularFile(path)) {
            throw new IOException(path + (Files.exists(path) ? " is not a file" : " does not exist"));
        }
        try (InputStream in = Files.newInputStream(path)) {
            byte[] bytes = in.readNBytes(FILE_BYTES_MAX + 1);
            if (bytes.length > FILE_BYTES_MAX) {
                throw new IOException(path + " has more than " + FILE_BYTES_MAX + " bytes");
            }
            return parse(new String(bytes, isUtf16(bytes) ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8));
        } catch (AccessDeniedException e) {
            throw new IOException("no permission to read " + path, e);
        } catch (IllegalArgumentException e) {
            throw new IOException(path + ": " + e.getMessage(), e);
        }
    }

    private static boolean isUtf16(byte[] bytes) {
        int mark = bytes.length < 2 ? 0 : (bytes[0] & 0xff) << 8 | (bytes[1] & 0xff);
        return mark == 0xfeff || mark == 0xfffe;
    }
}
