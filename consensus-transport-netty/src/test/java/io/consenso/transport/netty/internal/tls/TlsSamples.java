// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.tls;

import io.consenso.PeerId;
import io.consenso.transport.netty.NettyOptions;
import io.consenso.transport.netty.TlsOptions;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.ByteArrayOutputStream;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.util.Base64;
import java.util.Map;

/** Certificates and keys in the formats that tools write. */
public final class TlsSamples {
    static final PeerId MEMBER = PeerId.of("a");

    private TlsSamples() {}

    public static X509Bundle authority(String name) throws Exception {
        return new CertificateBuilder()
                .subject("CN=" + name)
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
    }

    /** Returns a builder for a certificate with the URIs {@code consenso:RIGHT}. */
    public static CertificateBuilder certificate(String... rights) throws Exception {
        CertificateBuilder builder = new CertificateBuilder().subject("CN=test");
        for (String right : rights) {
            builder.addSanUriName("consenso:" + right);
        }
        return builder;
    }

    public static NettyOptions.Builder ofMember(TlsOptions tls) {
        return NettyOptions.builder(MEMBER, Map.of(MEMBER, InetSocketAddress.createUnresolved("127.0.0.1", 1)))
                .tls(tls);
    }

    static String pem(String label, byte[] der) {
        return "-----BEGIN " + label + "-----\n" + Base64.getMimeEncoder().encodeToString(der) + "\n-----END " + label
                + "-----\n";
    }

    /** Returns an RSA key in PKCS #1, or an EC key in SEC 1. */
    static String traditionalKey(X509Bundle own) {
        PrivateKey key = own.getKeyPair().getPrivate();
        ByteBuffer pkcs8 = ByteBuffer.wrap(key.getEncoded());
        enter(pkcs8);
        // The version and the algorithm precede the key.
        next(pkcs8);
        next(pkcs8);
        return pem(key.getAlgorithm() + " PRIVATE KEY", next(pkcs8));
    }

    private static byte[] next(ByteBuffer der) {
        byte[] value = new byte[enter(der)];
        der.get(value);
        return value;
    }

    /** Reads the tag and the length of a value in DER, and returns the length. */
    private static int enter(ByteBuffer der) {
        int first = der.getShort() & 0xff;
        return first == 0x82 ? der.getShort() : first == 0x81 ? der.get() & 0xff : first;
    }

    static byte[] store(String type, X509Bundle own, String password) throws Exception {
        KeyStore store = KeyStore.getInstance(type);
        store.load(null, null);
        store.setKeyEntry(
                "own", own.getKeyPair().getPrivate(), password.toCharArray(), own.getCertificatePathWithRoot());
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        store.store(out, password.toCharArray());
        return out.toByteArray();
    }

    static TlsFiles.Source source(NettyOptions options) {
        return () -> TlsFiles.read(options.tls().orElseThrow());
    }
}
