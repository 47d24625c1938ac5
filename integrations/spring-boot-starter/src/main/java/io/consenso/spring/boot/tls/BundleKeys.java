// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot.tls;

import static java.util.Objects.requireNonNullElse;

import io.consenso.transport.netty.TlsKeys;
import java.io.UncheckedIOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.KeyStoreException;
import java.security.PrivateKey;
import java.security.UnrecoverableKeyException;
import java.security.cert.Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.core.NestedExceptionUtils;

/** Returns the keys of the newest version of an SSL bundle. Thread-safe. */
final class BundleKeys implements Callable<TlsKeys> {
    private final SslBundles bundles;
    private final String name;
    private final boolean acceptsAnonymousClients;
    private volatile @Nullable Opened opened;

    /** The transport asks each second, and to decrypt a key takes many milliseconds. */
    private record Opened(SslBundle bundle, TlsKeys keys) {}

    BundleKeys(SslBundles bundles, String name, boolean acceptsAnonymousClients) {
        this.bundles = bundles;
        this.name = name;
        this.acceptsAnonymousClients = acceptsAnonymousClients;
        // Without a handler, Boot warns at each update that nothing may have noticed it.
        bundles.addBundleUpdateHandler(name, _ -> {});
    }

    @Override
    public TlsKeys call() throws GeneralSecurityException {
        SslBundle bundle = bundles.getBundle(name);
        Opened last = opened;
        if (last == null || !last.bundle().equals(bundle)) {
            TlsKeys keys = open(bundle);
            last = new Opened(bundle, acceptsAnonymousClients ? keys.withAnonymousClients() : keys);
            opened = last;
        }
        return last.keys();
    }

    private static TlsKeys open(SslBundle bundle) throws GeneralSecurityException {
        List<Certificate> trusted = authorities(load(bundle.getStores()::getTrustStore));
        KeyStore store = load(bundle.getStores()::getKeyStore);
        if (store == null) {
            return TlsKeys.anonymous(trusted);
        }
        String alias = alias(store, requireNonNullElse(bundle.getKey().getAlias(), ""));
        String password = requireNonNullElse(
                bundle.getKey().getPassword(),
                requireNonNullElse(bundle.getStores().getKeyStorePassword(), ""));
        try {
            PrivateKey key = (PrivateKey) store.getKey(alias, password.toCharArray());
            return TlsKeys.mutual(trusted, List.of(store.getCertificateChain(alias)), key);
        } catch (UnrecoverableKeyException _) {
            throw new KeyStoreException("the password of the key " + alias + " is wrong; set key.password");
        }
    }

    /** Boot loads a store at its first use. Its message names the file, and only the first cause tells what is wrong. */
    private static @Nullable KeyStore load(Supplier<KeyStore> store) throws KeyStoreException {
        try {
            return store.get();
        } catch (IllegalStateException | UncheckedIOException e) {
            Throwable cause = NestedExceptionUtils.getRootCause(e);
            throw new KeyStoreException(e.getMessage() + (cause == null ? "" : ": " + cause), e);
        }
    }

    /** Boot would fall back on the authorities of the JVM. Then any public certificate would admit a client. */
    private static List<Certificate> authorities(@Nullable KeyStore store) throws KeyStoreException {
        if (store == null) {
            throw new KeyStoreException("the bundle has no truststore");
        }
        List<Certificate> authorities = new ArrayList<>();
        for (String alias : Collections.list(store.aliases())) {
            if (store.isCertificateEntry(alias)) {
                authorities.add(store.getCertificate(alias));
            } else if (store.entryInstanceOf(alias, KeyStore.PrivateKeyEntry.class)) {
                // As with files, one store can serve as both: the issuers of its key are trusted.
                authorities.addAll(List.of(store.getCertificateChain(alias)));
            }
        }
        return authorities;
    }

    private static String alias(KeyStore store, String wanted) throws KeyStoreException {
        boolean isNamed = !wanted.isEmpty();
        if (isNamed && store.entryInstanceOf(wanted, KeyStore.PrivateKeyEntry.class)) {
            return wanted;
        }
        List<String> keys = new ArrayList<>();
        for (String alias : Collections.list(store.aliases())) {
            if (store.entryInstanceOf(alias, KeyStore.PrivateKeyEntry.class)) {
                keys.add(alias);
            }
        }
        Collections.sort(keys);
        if (keys.isEmpty()) {
            throw new KeyStoreException("the keystore contains no private key");
        } else if (isNamed || keys.size() > 1) {
            throw new KeyStoreException("key.alias must be one of " + keys + (isNamed ? ", not " + wanted : ""));
        }
        return keys.getFirst();
    }
}
