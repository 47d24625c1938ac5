// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.tls;

import io.consenso.ForeignText;
import io.consenso.transport.netty.NettyOptions;
import io.consenso.transport.netty.TlsOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The contents of all files for TLS at one time.
 *
 * @param own empty for an anonymous client
 * @param passwords for each key store, the file with its password, if there is one
 */
public record TlsFiles(
        TlsFile trusted, Optional<Own> own, Map<TlsFile, TlsFile> passwords, boolean acceptsAnonymousClients) {
    public static final String KEY = "tls.key";
    static final String PASSWORD = "tls.password";

    private static final String STORE = "tls.p12";

    /** Reads the files, or asks the program for its keys. May block. */
    public interface Source {
        TlsFiles read() throws IOException;
    }

    /** The files with the certificate and the key of this process. They may be the same. */
    public record Own(TlsFile certificate, TlsFile key) {
        static Own read(TlsOptions.Identity paths) throws IOException {
            boolean lacksKey = paths.key().endsWith(KEY) && Files.notExists(paths.key());
            Path store = paths.key().resolveSibling(STORE);
            if (lacksKey && Files.exists(store)) {
                TlsFile both = TlsFile.read(store);
                return new Own(both, both);
            }
            TlsFile certificate = TlsFile.read(paths.certificate());
            boolean hasBoth = paths.key().equals(paths.certificate())
                    || (lacksKey && certificate.text().contains("PRIVATE KEY-----"));
            return new Own(certificate, hasBoth ? certificate : TlsFile.read(paths.key()));
        }
    }

    public static TlsFiles read(TlsOptions options) throws IOException {
        Map<TlsFile, TlsFile> passwords = new HashMap<>();
        TlsFile trusted = TlsFile.read(options.trusted());
        readPassword(trusted, options.trusted(), passwords);
        Optional<Own> own = Optional.empty();
        if (options.identity().isPresent()) {
            TlsOptions.Identity paths = options.identity().get();
            Own files = Own.read(paths);
            readPassword(files.key(), paths.key(), passwords);
            if (!files.certificate().equals(files.key())) {
                readPassword(files.certificate(), paths.certificate(), passwords);
            }
            own = Optional.of(files);
        }
        return new TlsFiles(trusted, own, passwords, options.acceptsAnonymousClients());
    }

    private static void readPassword(TlsFile file, Path beside, Map<TlsFile, TlsFile> passwords) throws IOException {
        Path password = beside.resolveSibling(PASSWORD);
        if (KeyMaterial.isStore(file) && Files.exists(password)) {
            passwords.put(file, TlsFile.read(password));
        }
    }

    /**
     * Checks the files. The own certificate must be valid now, fit the key, and name this process if it is a member. If
     * the file has several such certificates, this takes the first candidate that the members would accept.
     *
     * @throws IOException with the file at fault and the cause
     */
    TlsContext toContext(NettyOptions options) throws IOException {
        if (own.isEmpty() && !options.isClient()) {
            throw trusted.unusable("a member needs a certificate and a key");
        }
        List<X509Certificate> authorities = parse(trusted, options).certificates();
        if (own.isEmpty()) {
            return context(authorities, Optional.empty());
        }
        List<OwnCertificate> candidates = candidates(own.get(), authorities, options);
        for (OwnCertificate candidate : candidates) {
            TlsContext context = context(authorities, Optional.of(candidate));
            if (CertificateUse.firstFault(context, options.isClient()).isEmpty()) {
                return context;
            }
        }
        return context(authorities, Optional.of(candidates.getFirst()));
    }

    private TlsContext context(List<X509Certificate> authorities, Optional<OwnCertificate> identity)
            throws IOException {
        try {
            return TlsContext.of(authorities, identity);
        } catch (GeneralSecurityException | RuntimeException e) {
            throw own.map(Own::certificate).orElse(trusted).unusable(ForeignText.reason(e), e);
        }
    }

    private List<OwnCertificate> candidates(Own files, List<X509Certificate> authorities, NettyOptions options)
            throws IOException {
        KeyMaterial certificates = parse(files.certificate(), options);
        KeyMaterial key = files.key().equals(files.certificate()) ? certificates : parse(files.key(), options);
        List<OwnCertificate> usable = new ArrayList<>();
        try {
            for (OwnCertificate candidate : OwnCertificate.candidates(certificates, key, authorities)) {
                candidate.chain().getFirst().checkValidity();
                if (options.isClient()
                        || Credentials.of(candidate.chain())
                                .isMember(options.self().value())) {
                    usable.add(candidate);
                }
            }
        } catch (CertificateException | RuntimeException e) {
            throw files.certificate().unusable(Tls.describe(e), e);
        }
        if (usable.isEmpty()) {
            throw files.certificate().unusable("the certificate lacks the URI " + Credentials.MEMBER + options.self());
        }
        return usable;
    }

    private KeyMaterial parse(TlsFile file, NettyOptions options) throws IOException {
        return KeyMaterial.of(file, () -> password(file, options.tlsPassword()));
    }

    private char[] password(TlsFile store, Optional<Supplier<char[]>> given) throws IOException {
        if (given.isPresent()) {
            try {
                return given.get().get().clone();
            } catch (Exception e) {
                throw store.unusable("the supplier of its password has failed: " + ForeignText.reason(e), e);
            }
        }
        TlsFile file = passwords.get(store);
        return (file == null ? "" : file.text().lines().findFirst().orElse("")).toCharArray();
    }
}
