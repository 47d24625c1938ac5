// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.tls;

import static io.consenso.transport.netty.internal.tls.Der.sequence;
import static io.consenso.transport.netty.internal.tls.Der.value;
import static java.nio.charset.StandardCharsets.US_ASCII;

import io.consenso.Bytes;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.interfaces.EdECPrivateKey;
import java.security.spec.NamedParameterSpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import javax.crypto.KDF;
import javax.crypto.spec.HKDFParameterSpec;
import javax.security.auth.x500.X500Principal;

/**
 * The certificate authority of a secret. Every process derives the same Ed25519 key from the secret, so it can issue its own
 * certificate, and the others trust it. The certificates follow RFC 5280. They never expire, so that no clock matters: only
 * the replacement of the secret ends them.
 *
 * <p>Nodes of different releases must derive the same key and the same name. So neither may change.
 */
final class DerivedAuthority {
    private static final String ALGORITHM = "Ed25519";
    private static final int SEED_BYTES = 32;

    // The extensions of a certificate, by the last number of their identifier 2.5.29.n.
    private static final int SUBJECT_KEY_ID = 14;
    private static final int KEY_USAGE = 15;
    private static final int ALTERNATIVE_NAMES = 17;
    private static final int BASIC_CONSTRAINTS = 19;
    private static final int AUTHORITY_KEY_ID = 35;

    // The tags that RFC 5280 gives to optional fields.
    private static final int VERSION_TAG = 0xa0;
    private static final int EXTENSIONS_TAG = 0xa3;
    private static final int KEY_ID_TAG = 0x80;
    private static final int URI_TAG = 0x86;

    private static final byte[] TRUE = value(Der.BOOLEAN, new byte[] {-1});
    private static final byte[] ED25519 = sequence(value(Der.OBJECT_IDENTIFIER, new byte[] {43, 101, 112}));
    private static final byte[] VERSION_3 = value(VERSION_TAG, value(Der.INTEGER, new byte[] {2}));
    private static final byte[] ALWAYS_VALID = sequence(
            value(Der.UTC_TIME, ascii("700101000000Z")), value(Der.GENERALIZED_TIME, ascii("99991231235959Z")));

    /** The key usage {@code keyCertSign}: bit 5 of a byte whose last two bits are unused. */
    private static final byte[] SIGNS_CERTIFICATES = value(Der.BIT_STRING, new byte[] {2, 4});

    private final KeyPair keys;

    DerivedAuthority(Bytes secret) throws GeneralSecurityException {
        keys = keysOf(KDF.getInstance("HKDF-SHA256")
                .deriveData(HKDFParameterSpec.ofExtract()
                        .addIKM(secret.toArray())
                        .thenExpand(ascii("consenso authority 1"), SEED_BYTES)));
    }

    /** What a process needs for mutual TLS: two certificates in DER, and its private key in PKCS #8. */
    record Issued(Bytes authority, Bytes certificate, Bytes key) {}

    /** Creates a new key, and a certificate for it that has these URIs as its alternative names. */
    Issued issue(List<String> uris) throws GeneralSecurityException {
        KeyPair own = KeyPairGenerator.getInstance(ALGORITHM).generateKeyPair();
        byte[] names =
                sequence(uris.stream().map(uri -> value(URI_TAG, ascii(uri))).toArray(byte[][]::new));
        return new Issued(
                sign(
                        keys.getPublic(),
                        critical(BASIC_CONSTRAINTS, sequence(TRUE)),
                        critical(KEY_USAGE, SIGNS_CERTIFICATES)),
                sign(own.getPublic(), extension(ALTERNATIVE_NAMES, names)),
                Bytes.wrap(own.getPrivate().getEncoded()));
    }

    /**
     * Returns the Ed25519 keys for a seed, which is the private key. The JDK computes a public key only in its generator,
     * which takes the seed from a source of random bytes. So this passes a source that returns the seed.
     */
    static KeyPair keysOf(byte[] seed) throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance(ALGORITHM);
        generator.initialize(NamedParameterSpec.ED25519, new SecureRandom() {
            @Override
            public void nextBytes(byte[] target) {
                System.arraycopy(seed, 0, target, 0, Math.min(seed.length, target.length));
            }
        });
        KeyPair pair = generator.generateKeyPair();
        if (!(pair.getPrivate() instanceof EdECPrivateKey key
                && Arrays.equals(seed, key.getBytes().orElse(null)))) {
            throw new GeneralSecurityException(
                    "the security provider " + generator.getProvider().getName()
                            + " cannot derive a key; use TLS certificates instead of a secret");
        }
        return pair;
    }

    private Bytes sign(PublicKey subject, byte[]... extensions) throws GeneralSecurityException {
        byte[] subjectId = idOf(subject);
        byte[] issuerId = idOf(keys.getPublic());
        List<byte[]> all = new ArrayList<>(List.of(extensions));
        all.add(extension(SUBJECT_KEY_ID, value(Der.OCTET_STRING, subjectId)));
        all.add(extension(AUTHORITY_KEY_ID, sequence(value(KEY_ID_TAG, issuerId))));
        // The leading 1 keeps the number positive.
        byte[] serial = value(Der.INTEGER, new byte[] {1}, subjectId);
        byte[] body = sequence(
                VERSION_3,
                serial,
                ED25519,
                nameOf(issuerId),
                ALWAYS_VALID,
                nameOf(subjectId),
                subject.getEncoded(),
                value(EXTENSIONS_TAG, sequence(all.toArray(byte[][]::new))));
        Signature signature = Signature.getInstance(ALGORITHM);
        signature.initSign(keys.getPrivate());
        signature.update(body);
        // A string of bits begins with the number of unused bits at its end.
        return Bytes.wrap(sequence(body, ED25519, value(Der.BIT_STRING, new byte[] {0}, signature.sign())));
    }

    private static byte[] idOf(PublicKey key) throws GeneralSecurityException {
        return Arrays.copyOf(MessageDigest.getInstance("SHA-256").digest(key.getEncoded()), 8);
    }

    private static byte[] nameOf(byte[] keyId) {
        return new X500Principal("CN=consenso " + HexFormat.of().formatHex(keyId)).getEncoded();
    }

    private static byte[] extension(int id, byte[] content) {
        return sequence(identifier(id), value(Der.OCTET_STRING, content));
    }

    private static byte[] critical(int id, byte[] content) {
        return sequence(identifier(id), TRUE, value(Der.OCTET_STRING, content));
    }

    private static byte[] identifier(int extension) {
        return value(Der.OBJECT_IDENTIFIER, new byte[] {85, 29, (byte) extension});
    }

    private static byte[] ascii(String text) {
        return text.getBytes(US_ASCII);
    }
}
