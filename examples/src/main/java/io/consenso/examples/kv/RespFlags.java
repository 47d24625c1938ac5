// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv;

import io.consenso.examples.HostPort;
import io.consenso.examples.kv.internal.server.Passwords;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import org.jspecify.annotations.NullUnmarked;
import picocli.CommandLine.Option;

/** The flags of the port for Redis clients. */
@NullUnmarked // picocli fills the fields
final class RespFlags {
    @Option(names = "--resp", required = true, description = "Where to listen for clients.")
    private InetSocketAddress address;

    @Option(
            names = "--resp-password-file",
            paramLabel = "FILE",
            description = "Clients must send a password from this file, which has one in each line."
                    + " Needed unless --resp is a loopback address.")
    private Path passwordFile;

    @Option(names = "--resp-insecure", description = "Also serve clients that send no password, on any address.")
    private boolean isInsecure;

    InetSocketAddress address() {
        return address;
    }

    /** Reads the passwords. Throws {@link IllegalArgumentException} if the port would be open to others by mistake. */
    Passwords passwords() throws IOException {
        if (passwordFile != null) {
            Passwords passwords = Passwords.required(Passwords.read(passwordFile));
            return isInsecure ? passwords.optional() : passwords;
        } else if (isInsecure || HostPort.isLoopback(address)) {
            return Passwords.NONE;
        }
        throw new IllegalArgumentException("--resp " + HostPort.show(address)
                + " is not a loopback address, so clients need a password."
                + " Create one with '(umask 077; openssl rand -hex 32 > FILE)', and pass --resp-password-file FILE."
                + " To serve everyone who reaches the port, pass --resp-insecure");
    }
}
