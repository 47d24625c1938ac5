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
 * Checks the version of Protocol Buffers, which the application may have chosen. With an unsupported one, some message
 * would fail to link much later. The check looks for classes, because a jar with all dependencies has lost the versions.
 * It demands only classes that the generated code refers to, because a minimized jar lacks the others.
 *
 * @hidden
 */
@Internal
@SuppressWarnings("InvalidBlockTag")
public final class ProtobufVersion {
    private static final String PACKAGE = "com/google/protobuf/";

    /** Versions 4.26 and 4.27 cannot run the generated code of version 3.25. */
    private static final int MINOR_OF_4_MIN = 28;

    private ProtobufVersion() {}

    /** Throws {@link IllegalStateException} with the version and the supported ones, unless it is one of them. */
    public static void require() {
        require(ProtobufVersion.class.getClassLoader());
    }

    static void require(ClassLoader loader) {
        Optional<Reported> numbered = Reported.in(loader);
        boolean isSupported = has(loader, "GeneratedMessageV3")
                && has(loader, "MapFieldReflectionAccessor")
                && numbered.map(number -> number.minor() >= MINOR_OF_4_MIN).orElse(true);
        if (!isSupported) {
            String found = numbered.map(Reported::text)
                    .or(() -> inManifest(loader))
                    .map(version -> "protobuf-java " + version)
                    .orElse("no protobuf-java of a known version");
            throw new IllegalStateException(
                    "the class path has " + found + ", but Consenso needs 3.25, or 4.28 or a later 4.x");
        }
    }

    private static boolean has(ClassLoader loader, String type) {
        try {
            load(loader, type);
            return true;
        } catch (ClassNotFoundException e) {
            return false;
        }
    }

    private static Class<?> load(ClassLoader loader, String type) throws ClassNotFoundException {
        return Class.forName(PACKAGE.replace('/', '.') + type, false, loader);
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
        } catch (IOException e) {
            // The message has no version then.
        }
        return Optional.empty();
    }

    /** The version that the library reports itself from version 4 on. */
    private record Reported(int major, int minor, int patch) {
        static Optional<Reported> in(ClassLoader loader) {
            try {
                Class<?> version = load(loader, "RuntimeVersion");
                return Optional.of(new Reported(
                        version.getField("MAJOR").getInt(null),
                        version.getField("MINOR").getInt(null),
                        version.getField("PATCH").getInt(null)));
            } catch (ReflectiveOperationException e) {
                return Optional.empty();
            }
        }

        String text() {
            return major + "." + minor + "." + patch;
        }
    }
}
