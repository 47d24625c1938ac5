// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty;

import io.consenso.PeerId;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.KeyStore;
import java.util.Base64;
import java.util.Map;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;

/** Certificates and keys in the formats that tools write. */
final class TlsSamples {
    static final PeerId MEMBER = PeerId.of("a");

    private TlsSamples() {}

    static X509Bundle authority(String name) throws Exception {
        return new CertificateBuilder()
                .subject("CN=" + name)
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
    }

    /** Returns a builder for a certificate with the URIs {@code consenso:RIGHT}. */
    static CertificateBuilder certificate(String... rights) throws Exception {
        CertificateBuilder builder = new CertificateBuilder().subject("CN=test");
        for (String right : rights) {
            builder.addSanUriName("consenso:" + right);
        }
        return builder;
    }

    static NettyOptions.Builder ofMember(TlsOptions tls) {
        return NettyOptions.builder(MEMBER, Map.of(MEMBER, InetSocketAddress.createUnresolved("127.0.0.1", 1)))
                .tls(tls);
    }

    static String pem(String label, byte[] der) {
        return "-----BEGIN " + label + "-----\n" + Base64.getMimeEncoder().encodeToString(der) + "\n-----END " + label
                + "-----\n";
    }

    /** Returns an RSA key in PKCS #1, or an EC key in SEC 1. */
    static String traditionalKey(X509Bundle own) throws IOException {
        var key = own.getKeyPair().getPrivate();
        return pem(
                key.getAlgorithm() + " PRIVATE KEY",
                PrivateKeyInfo.getInstance(key.getEncoded()).getPrivateKey().getOctets());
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
}
