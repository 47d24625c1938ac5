// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty;

import io.consenso.spi.ProtobufVersion;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URL;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Finds unsupported versions of Netty, and jars of different versions, which can lose events without any error. */
final class NettyVersions {
    private static final String VERSIONS = "META-INF/io.netty.versions.properties";

    /** One class of each jar that the transport uses. Relocated copies of Netty do not contain them. */
    private static final List<String> CLASSES = List.of(
            "io/netty/util/Version.class",
            "io/netty/buffer/ByteBuf.class",
            "io/netty/channel/Channel.class",
            "io/netty/channel/epoll/Epoll.class",
            "io/netty/channel/unix/Socket.class",
            "io/netty/handler/codec/DecoderException.class",
            "io/netty/handler/ssl/SslHandler.class");

    private static final Pattern NUMBERS = Pattern.compile("(\\d{1,9})\\.(\\d{1,9})\\.\\d.*");

    private NettyVersions() {}

    /**
     * Throws {@link IOException} if a version is not supported, or if the versions differ in more than the last number.
     * Warns if they differ only there. Also checks Protocol Buffers.
     */
    static void check(ClassLoader loader, Consumer<String> warning) throws IOException {
        ProtobufVersion.require();
        Map<String, String> artifactByVersion = new TreeMap<>();
        for (String type : CLASSES) {
            for (URL found : Collections.list(loader.getResources(type))) {
                versionsIn(found.toString().replace(type, VERSIONS)).forEach((key, version) -> {
                    if (key.toString().endsWith(".version")) {
                        artifactByVersion.putIfAbsent(
                                version.toString(), key.toString().replace(".version", ""));
                    }
                });
            }
        }
        for (String version : artifactByVersion.keySet()) {
            if (!isSupported(version)) {
                throw new IOException("the class path has Netty " + version
                        + ", but Consenso needs 4.2 or a later 4.x; import netty-bom to choose one");
            }
        }
        String message = artifactByVersion.entrySet().stream()
                .map(found -> found.getValue() + " " + found.getKey())
                .collect(Collectors.joining(
                        " and ", "the class path has different versions of Netty: ", "; import netty-bom to use one"));
        if (artifactByVersion.keySet().stream()
                        .map(version -> version.replaceFirst("^(\\d+\\.\\d+).*", "$1"))
                        .distinct()
                        .count()
                > 1) {
            throw new IOException(message);
        } else if (artifactByVersion.size() > 1) {
            warning.accept(message);
        }
    }

    /** Accepts a version of another form, which a vendor may have given. */
    private static boolean isSupported(String version) {
        Matcher numbers = NUMBERS.matcher(version);
        return !numbers.matches() || (numbers.group(1).equals("4") && Integer.parseInt(numbers.group(2)) >= 2);
    }

    private static Properties versionsIn(String url) {
        Properties versions = new Properties();
        try (InputStream in = URI.create(url).toURL().openStream()) {
            versions.load(in);
        } catch (IOException | IllegalArgumentException _) {
            // A jar with all dependencies may lack the file.
        }
        return versions;
    }
}
