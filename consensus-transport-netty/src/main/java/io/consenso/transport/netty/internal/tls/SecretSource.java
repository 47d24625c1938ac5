// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.tls;

import io.consenso.Bytes;
import io.consenso.transport.netty.NettyOptions;
import io.consenso.transport.netty.internal.tls.DerivedAuthority.Issued;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Supplies the keys for TLS from a {@link SecretFile}. The process identifies itself with the first line, and trusts the
 * authorities of all lines. So a secret can be replaced one node at a time.
 */
public final class SecretSource implements TlsFiles.Source {
    private final Path path;
    private final boolean isClient;
    private final List<String> uris;
    private volatile @Nullable Derived last;

    private record Derived(TlsFile from, TlsFiles keys) {}

    public SecretSource(Path path, NettyOptions options) {
        this.path = path;
        isClient = options.isClient();
        // A process with the secret could issue any certificate, so withholding the right to administer would protect
        // nothing.
        uris = isClient ? List.of(Credentials.ADMIN) : List.of(Credentials.MEMBER + options.self(), Credentials.ADMIN);
    }

    /** Returns the same keys while the file is unchanged. */
    @Override
    public TlsFiles read() throws IOException {
        TlsFile file = SecretFile.read(path);
        Derived derived = last;
        if (derived == null || !derived.from().equals(file)) {
            derived = new Derived(file, derive(file));
            last = derived;
        }
        return derived.keys();
    }

    private TlsFiles derive(TlsFile file) throws IOException {
        List<Issued> identities = SecretFile.identities(file, uris, isClient);
        Bytes trusted = Bytes.concat(identities.stream().map(Issued::authority).toList());
        Issued own = identities.getFirst();
        return new TlsFiles(
                new TlsFile(file.name(), trusted),
                Optional.of(new TlsFiles.Own(
                        new TlsFile(file.name(), own.certificate()), new TlsFile(file.name(), own.key()))),
                Map.of(),
                false);
    }
}
