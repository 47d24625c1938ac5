// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.cluster;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.concurrent.CompletableFuture;

/**
 * Replaces the name server for one JVM, which reads this file at each lookup. To simulate a name server that hangs, the
 * file becomes a pipe without a writer.
 */
public final class HostsFile {
    private final Path link;
    private final Path answers;
    private final Path pipe;
    private final String content;

    /** Completes when the first lookup hangs. */
    private final CompletableFuture<OutputStream> lookup = new CompletableFuture<>();

    public HostsFile(Path link, String content) throws IOException {
        this.link = link;
        this.content = content;
        answers = Files.writeString(link.resolveSibling(link.getFileName() + ".answers"), content);
        pipe = link.resolveSibling(link.getFileName() + ".pipe");
        pointTo(answers);
    }

    /** Returns JVM options that use this file. */
    public String javaOptions() {
        return "-Djdk.net.hosts.file=" + link;
    }

    /** Makes all further lookups hang. Call this only once. */
    public void hang() throws IOException, InterruptedException {
        if (new ProcessBuilder("mkfifo", pipe.toString()).inheritIO().start().waitFor() != 0) {
            throw new IOException("mkfifo " + pipe + " failed");
        }
        Thread waiting = new Thread(this::awaitLookup, "hosts-file");
        waiting.setDaemon(true);
        waiting.start();
        pointTo(pipe);
    }

    /** Opening the pipe for writing blocks until a lookup opens it for reading. */
    private void awaitLookup() {
        try {
            lookup.complete(Files.newOutputStream(pipe));
        } catch (IOException e) {
            lookup.completeExceptionally(e);
        }
    }

    /** Returns whether a lookup hangs. */
    public boolean isLookupHanging() {
        return lookup.isDone();
    }

    /** Answers the lookups that hang, and all later ones. At least one lookup must hang. */
    public void answer() throws IOException {
        pointTo(answers);
        try (OutputStream out = lookup.join()) {
            out.write(content.getBytes(StandardCharsets.UTF_8));
        }
    }

    private void pointTo(Path target) throws IOException {
        Path next = link.resolveSibling(link.getFileName() + ".next");
        Files.createSymbolicLink(next, target);
        Files.move(next, link, StandardCopyOption.ATOMIC_MOVE);
    }
}
