// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.embedding;

import io.consenso.spi.Host;
import io.netty.buffer.ByteBufAllocator;
import io.netty.util.concurrent.ImmediateEventExecutor;
import java.io.File;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.net.InetSocketAddress;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Deploys {@link ThreeReplicas} in a class loader of its own, as an application server does, and fails if anything
 * remains. It needs a new JVM, because the first user of a library is the one that static fields remember.
 */
final class Container {
    private static final InheritableThreadLocal<Object> CONTEXT = new InheritableThreadLocal<>();
    private static final long NANOS_MAX = TimeUnit.SECONDS.toNanos(30);

    /** What the class loader of the application contains. */
    enum Contents {
        APPLICATION("io.consenso.tests.", "io.consenso.examples."),
        LIBRARY("io.consenso."),
        DEPENDENCIES("io.consenso.", "io.netty.", "com.google.protobuf.", "org.rocksdb.");

        @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable
        private final List<String> prefixes;

        Contents(String... prefixes) {
            this.prefixes = List.of(prefixes);
        }
    }

    private Container() {}

    private record Own(String value) {}

    /** Takes the contents, a directory for the data, and the names that the application looks up before it starts. */
    public static void main(String[] args) throws Exception {
        Contents contents = Contents.valueOf(args[0]);
        Path directory = Path.of(args[1]);
        List<String> names = List.of(args).subList(2, args.length);
        // This also starts the JDK's thread for processes, which RocksDB would start. It lives for a minute.
        Process certificates = new ProcessBuilder(
                        "../../examples/certificates", directory.resolve("tls").toString(), "a", "b", "c", "admin")
                .inheritIO()
                .start();
        require(certificates.waitFor() == 0, "there are no certificates");
        Set<Thread> before = Thread.getAllStackTraces().keySet();
        switch (contents) {
            case APPLICATION -> {
                Host.Lane neighbour = Host.system().lane("another application, which keeps the threads alive");
                neighbour.after(Long.MAX_VALUE, () -> {});
                requireCollected(deploy(contents, directory, names));
                neighbour.close();
            }
            case LIBRARY -> {
                // Netty keeps the stack of its first user, both of the executor and of the allocator.
                var _ = List.of(ImmediateEventExecutor.INSTANCE, ByteBufAllocator.DEFAULT);
                requireCollected(deploy(contents, directory, names));
            }
            case DEPENDENCIES -> {
                // Netty leaves objects in each thread that calls it.
                FutureTask<WeakReference<ClassLoader>> deployment =
                        new FutureTask<>(() -> deploy(contents, directory, names));
                new Thread(deployment).start();
                requireCollected(deployment.get());
            }
        }
        requireEnded(before);
        require(System.getProperty("io.netty.jfr.enabled") == null, "a system property remains");
    }

    private static void requireEnded(Set<Thread> before) throws InterruptedException {
        for (Thread thread : Thread.getAllStackTraces().keySet()) {
            if (!before.contains(thread) && !thread.getName().startsWith("process reaper")) {
                // Less than the time after which an idle thread of the lanes would end anyway.
                TimeUnit.SECONDS.timedJoin(thread, 5);
                require(!thread.isAlive(), "the thread " + thread.getName() + " remains");
            }
        }
    }

    private static WeakReference<ClassLoader> deploy(Contents contents, Path directory, List<String> names)
            throws Exception {
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        Path data = directory.resolve("data");
        try (URLClassLoader loader = new OwnFirst(contents)) {
            thread.setContextClassLoader(loader);
            CONTEXT.set(loader);
            for (String name : names) {
                lookUp(loader, name);
            }
            String[] args = {data.toString(), directory.resolve("tls").toString()};
            loader.loadClass("io.consenso.tests.processes.embedding.ThreeReplicas")
                    .getMethod("main", String[].class)
                    .invoke(null, (Object) args);
            requireNoFiles(data);
            return new WeakReference<>(loader);
        } finally {
            CONTEXT.remove();
            thread.setContextClassLoader(before);
        }
    }

    private static void lookUp(ClassLoader loader, String name) throws ReflectiveOperationException {
        Class<?> resolver = loader.loadClass("io.consenso.transport.netty.Resolver");
        resolver.getMethod("resolve", InetSocketAddress.class)
                .invoke(resolver.getField("SYSTEM").get(null), InetSocketAddress.createUnresolved(name, 0));
    }

    /** Only Linux shows them. */
    private static void requireNoFiles(Path data) throws IOException {
        Path self = Path.of("/proc/self");
        if (Files.exists(self)) {
            require(!Files.readString(self.resolve("maps")).contains(data.toString()), "a file is still mapped");
            try (Stream<Path> descriptors = Files.list(self.resolve("fd"))) {
                for (Path descriptor : descriptors.toList()) {
                    String file = descriptor.toFile().getCanonicalPath();
                    require(!file.startsWith(data.toString()), file + " is still open");
                }
            }
        }
    }

    private static void requireCollected(WeakReference<ClassLoader> loader) throws InterruptedException {
        // JDK 17 keeps the last record class for which it has linked these methods.
        Own own = new Own("");
        require(
                own.equals(new Own(""))
                        && own.hashCode() == 0
                        && !own.toString().isEmpty(),
                "records do not work");
        long start = System.nanoTime();
        System.gc();
        while (!loader.refersTo(null)) {
            require(System.nanoTime() - start < NANOS_MAX, "the class loader remains");
            TimeUnit.MILLISECONDS.sleep(200);
            System.gc();
        }
    }

    private static void require(boolean claim, String otherwise) {
        if (!claim) {
            throw new AssertionError(otherwise);
        }
    }

    /** Loads some packages of the class path again. */
    private static final class OwnFirst extends URLClassLoader {
        private final Contents contents;

        OwnFirst(Contents contents) throws IOException {
            super(classPath());
            this.contents = contents;
        }

        private static URL[] classPath() throws IOException {
            List<URL> urls = new ArrayList<>();
            for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
                urls.add(Path.of(entry).toUri().toURL());
            }
            return urls.toArray(URL[]::new);
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (contents.prefixes.stream().noneMatch(name::startsWith)) {
                return super.loadClass(name, resolve);
            }
            synchronized (getClassLoadingLock(name)) {
                Class<?> loaded = findLoadedClass(name);
                return loaded != null ? loaded : findClass(name);
            }
        }
    }
}
