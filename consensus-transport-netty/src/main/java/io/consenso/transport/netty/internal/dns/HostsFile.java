// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.dns;

import io.consenso.transport.netty.internal.thread.NettyJfrEvents;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Looks names up in a file with the format of {@code /etc/hosts}, which it reads each time. Netty's parser loses the
 * first line after a byte order mark.
 */
record HostsFile(Path file) implements SystemResolver.Source {
    /** A comment, or the byte order mark of UTF-8. In a comment, the byte 0x85 of a letter is no line break. */
    private static final Pattern IGNORED = Pattern.compile("^\\xEF\\xBB\\xBF|[#;].*", Pattern.DOTALL);

    private static final Pattern SPACE = Pattern.compile("\\s+");

    @Override
    public List<InetAddress> lookUp(String name) {
        return lines(file, words -> words.stream().skip(1).anyMatch(name::equalsIgnoreCase)).stream()
                .flatMap(words -> address(name, words.getFirst()).stream())
                .distinct()
                .toList();
    }

    /** Returns the words of the wanted lines, without comments. Returns no line if the file cannot be read. */
    static List<List<String>> lines(Path file, Predicate<List<String>> isWanted) {
        try (Stream<String> lines = Files.lines(file, StandardCharsets.ISO_8859_1)) {
            return lines.map(line -> IGNORED.matcher(line).replaceAll("").strip())
                    .filter(line -> !line.isEmpty())
                    .map(line -> List.of(SPACE.split(line, -1)))
                    .filter(isWanted)
                    .toList();
        } catch (IOException | UncheckedIOException _) {
            return List.of();
        }
    }

    /** Returns the IP address that this text contains, if any. Never looks a name up. */
    static Optional<InetAddress> address(String name, String text) {
        // An application may look a name up before it binds a transport.
        NettyJfrEvents.turnOffIfUnloadable();
        // The bytes would lack the zone of an address such as fe80::1%eth0. The JDK resolves such a name.
        byte[] bytes = text.contains("%") ? null : NetUtil.createByteArrayFromIpAddressString(text);
        try {
            return bytes == null ? Optional.empty() : Optional.of(InetAddress.getByAddress(name, bytes));
        } catch (UnknownHostException _) {
            return Optional.empty();
        }
    }
}
