// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import io.consenso.transport.netty.ClusterSecret;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.jspecify.annotations.NullUnmarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Writes secrets and client keys. They go only into files, so that no terminal or log shows them. */
@Command(
        name = "secret",
        description = "Offline: creates the secret of a cluster, or a key for its clients.",
        subcommands = {SecretCommand.Create.class, SecretCommand.ClientKey.class})
final class SecretCommand {
    record Result(String file) {}

    @NullUnmarked // picocli fills the fields
    abstract static class Writing extends PrintingCommand {
        @Parameters(paramLabel = "FILE", description = "The new file. Only its owner may read it.")
        private Path file;

        /** Writes the file, and returns what the user does with it. */
        abstract String write(Path target) throws IOException;

        @Override
        public Integer call() throws IOException {
            try {
                return print("Wrote " + file + ". " + write(file), new Result(file.toString()));
            } catch (FileAlreadyExistsException e) {
                throw new IOException(file + " exists already, and may be in use; choose another name", e);
            } catch (NoSuchFileException e) {
                throw new IOException("the directory of " + file + " does not exist", e);
            }
        }
    }

    @Command(name = "create", description = "Writes a new secret, for the nodes and the administrators of one cluster.")
    static final class Create extends Writing {
        @Override
        String write(Path target) throws IOException {
            ClusterSecret.create(target);
            return "Copy it to each node, and name it in CONSENSO_SECRET_FILE.";
        }
    }

    @NullUnmarked // picocli fills the fields
    @Command(name = "client-key", description = "Writes a key for remote clients, which cannot administer.")
    static final class ClientKey extends Writing {
        @Option(
                names = "--secret-file",
                required = true,
                paramLabel = "FILE",
                description = "The secret of the cluster.")
        private Path secretFile;

        @Override
        String write(Path target) throws IOException {
            ClusterSecret.issueClientKey(secretFile, target);
            return "Copy it to each client, and name it in CONSENSO_SECRET_FILE there.";
        }
    }
}
