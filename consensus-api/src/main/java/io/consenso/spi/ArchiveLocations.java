// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spi;

import io.consenso.ForeignText;
import io.consenso.PathText;
import java.net.URI;
import java.nio.file.Path;
import java.util.Locale;
import java.util.ServiceLoader;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the store that a location names. Errors do not quote a URL, which may contain a secret. */
final class ArchiveLocations {
    /** A single letter is a drive of Windows. */
    private static final Pattern URL = Pattern.compile("(?is)(file|s3|[a-z][a-z0-9+.-]++(?=:/)):(.*)");

    private ArchiveLocations() {}

    static ArchiveStore open(String location) {
        Matcher url = URL.matcher(location.strip());
        if (!url.matches()) {
            return new DirectoryArchiveStore(PathText.parse(location));
        }
        String scheme = url.group(1).toLowerCase(Locale.ROOT);
        if (scheme.equals("file")) {
            return new DirectoryArchiveStore(path(url.group(2)));
        }
        // The library may be in a shared class loader, and a provider in that of the application.
        return Stream.concat(
                        ServiceLoader.load(ArchiveStore.Provider.class, ArchiveStore.class.getClassLoader()).stream(),
                        ServiceLoader.load(ArchiveStore.Provider.class).stream())
                .map(ServiceLoader.Provider::get)
                .filter(provider -> provider.scheme().equalsIgnoreCase(scheme))
                .findFirst()
                .orElseGet(() -> ownProvider(scheme))
                .open(url.group());
    }

    private static Path path(String text) {
        if (text.startsWith("//") && !text.startsWith("///")) {
            throw new IllegalArgumentException("a file: location has no host; write file:///PATH, or only the path");
        }
        return text.startsWith("/")
                ? Path.of(URI.create(
                        URI.create("file:" + text.replace(" ", "%20")).toASCIIString()))
                : PathText.parse(text);
    }

    /** A merged jar may have lost its service file. */
    private static ArchiveStore.Provider ownProvider(String scheme) {
        if (!scheme.equals("s3")) {
            throw new IllegalArgumentException("an archive must be a directory or s3://BUCKET/PREFIX; the scheme "
                    + ForeignText.quoted(scheme) + " is unknown");
        }
        try {
            return Class.forName("io.consenso.s3.S3ArchiveProvider")
                    .asSubclass(ArchiveStore.Provider.class)
                    .getConstructor()
                    .newInstance();
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException("'s3:' needs consensus-s3 on the class path", e);
        }
    }
}
