// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Finds the classes of {@code examples/etcd}. They are not on the class path of these tests, because they need gRPC. */
final class EtcdBuild {
    private static final Path TARGET = Path.of("../../examples/etcd-server/target");

    private EtcdBuild() {}

    static String classPath() throws IOException {
        return TARGET.resolve("classes")
                + File.pathSeparator
                + Files.readString(TARGET.resolve("runtime-classpath")).strip();
    }

    static URLClassLoader newLoader() throws IOException {
        List<URL> urls = new ArrayList<>();
        for (String entry : classPath().split(File.pathSeparator, -1)) {
            urls.add(Path.of(entry).toUri().toURL());
        }
        return new URLClassLoader(urls.toArray(URL[]::new), EtcdBuild.class.getClassLoader());
    }
}
