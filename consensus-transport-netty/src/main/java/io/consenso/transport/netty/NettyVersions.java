// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty;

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
import java.util.stream.Collectors;

/** Finds jars of different Netty versions on the class path. Together they can lose events without any error. */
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

    private NettyVersions() {}

    /** Throws {@link IOException} if the versions differ in more than the last number, and otherwise warns. */
    static void check(ClassLoader loader, Consumer<String> warning) throws IOException {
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

    private static Properties versionsIn(String url) {
        Properties versions = new Properties();
        try (InputStream in = URI.create(url).toURL().openStream()) {
            versions.load(in);
        } catch (IOException | IllegalArgumentException e) {
            // A jar with all dependencies may lack the file.
        }
        return versions;
    }
}
