// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spi;

import io.consenso.Internal;
import java.io.IOException;
import java.net.JarURLConnection;
import java.net.URL;
import java.util.Optional;
import java.util.jar.JarFile;
import java.util.jar.Manifest;

/**
 * Checks the version of Protocol Buffers, which the application may have chosen. Generated code refuses an older
 * one in its static initializer. This check causes that failure at the start, and not at some later message, and explains it.
 *
 * @hidden
 */
@Internal
@SuppressWarnings("InvalidBlockTag")
public final class ProtobufVersion {
    private static final String PACKAGE = "com/google/protobuf/";

    /** A generated class. It is loaded by name, because this package must not import the packages of the engines. */
    private static final String GENERATED = "io.consenso.engine.proto.EncodedMember";

    private ProtobufVersion() {}

    /** Throws {@link IllegalStateException} with the version and the supported ones, unless it is one of them. */
    public static void require() {
        require(ProtobufVersion.class.getClassLoader());
    }

    static void require(ClassLoader loader) {
        try {
            Class.forName(GENERATED, true, loader);
        } catch (ClassNotFoundException | LinkageError e) {
            String found = reported(loader)
                    .or(() -> inManifest(loader))
                    .map(version -> "protobuf-java " + version)
                    .orElse("no protobuf-java of a known version");
            throw new IllegalStateException(
                    "the class path has " + found + ", but Consenso needs 4.36.2 or a later 4.x", e);
        }
    }

    private static Optional<String> inManifest(ClassLoader loader) {
        URL type = loader.getResource(PACKAGE + "ByteString.class");
        try {
            if (type != null && type.openConnection() instanceof JarURLConnection connection) {
                connection.setUseCaches(false);
                try (JarFile jar = connection.getJarFile()) {
                    return Optional.ofNullable(jar.getManifest())
                            .map(Manifest::getMainAttributes)
                            .map(main -> main.getValue("Bundle-Version"));
                }
            }
        } catch (IOException _) {
            // The message has no version then.
        }
        return Optional.empty();
    }

    /** Returns the version that the library reports itself from version 4 on. */
    private static Optional<String> reported(ClassLoader loader) {
        try {
            Class<?> version = Class.forName(PACKAGE.replace('/', '.') + "RuntimeVersion", false, loader);
            return Optional.of(version.getField("MAJOR").getInt(null) + "."
                    + version.getField("MINOR").getInt(null) + "."
                    + version.getField("PATCH").getInt(null));
        } catch (ReflectiveOperationException _) {
            return Optional.empty();
        }
    }
}
