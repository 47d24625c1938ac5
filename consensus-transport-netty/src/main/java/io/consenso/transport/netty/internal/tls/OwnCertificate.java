// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.tls;

import io.consenso.ForeignText;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAKey;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Date;
import java.util.List;

/**
 * The key of this process, and its certificate followed by those of its issuers. The key tells which certificate of a
 * file is the own one, so their order does not matter.
 */
record OwnCertificate(PrivateKey key, List<X509Certificate> chain) {
    private static final int CERTIFICATES_MAX = 64;

    /** RSA with 16,384 bits, the longest key that the JDK accepts, needs less than 10 KiB. */
    private static final int KEY_BYTES_MAX = 16 << 10;

    static OwnCertificate of(KeyMaterial certificates, KeyMaterial key) throws IOException {
        List<X509Certificate> all = new ArrayList<>(certificates.certificates());
        if (all.size() > CERTIFICATES_MAX) {
            throw certificates.file().unusable("it contains more than " + CERTIFICATES_MAX + " certificates");
        }
        byte[] encoded = key.key();
        if (encoded.length > KEY_BYTES_MAX) {
            throw key.file().unusable("the key is longer than " + (KEY_BYTES_MAX >> 10) + " KiB");
        }
        // A renewed certificate may have the same key.
        all.sort(Comparator.comparing(certificate -> !isValid(certificate)));
        String doubt = "";
        for (X509Certificate certificate : all) {
            try {
                PrivateKey parsed = parse(encoded, certificate.getPublicKey());
                if (belongsTo(parsed, certificate.getPublicKey())) {
                    return new OwnCertificate(parsed, chain(certificate, all));
                }
            } catch (GeneralSecurityException | RuntimeException e) {
                doubt = ", or is damaged or not supported (as a key for "
                        + certificate.getPublicKey().getAlgorithm() + ": " + ForeignText.reason(e) + ")";
            }
        }
        throw key.file().unusable("the key does not belong to the certificate in " + certificates.file() + doubt);
    }

    @SuppressWarnings("JavaUtilDate") // the type of the JDK
    private static boolean isValid(X509Certificate certificate) {
        Date now = new Date();
        return !now.before(certificate.getNotBefore()) && !now.after(certificate.getNotAfter());
    }

    /**
     * The JDK reads only PKCS #8. That is a key in PKCS #1 or SEC 1, preceded by a version and by its algorithm (RFC
     * 5208, section 5). The algorithm is the first value in the encoding of the public key.
     */
    private static PrivateKey parse(byte[] encoded, PublicKey of) throws GeneralSecurityException {
        KeyFactory factory = KeyFactory.getInstance(of.getAlgorithm());
        try {
            return factory.generatePrivate(new PKCS8EncodedKeySpec(encoded));
        } catch (InvalidKeySpecException _) {
            byte[] version = {2, 1, 0};
            byte[] wrapped = der(0x30, version, firstValue(of.getEncoded()), der(0x04, encoded));
            return factory.generatePrivate(new PKCS8EncodedKeySpec(wrapped));
        }
    }

    /** Returns the first value of a sequence in DER, if it is shorter than 128 bytes. */
    private static byte[] firstValue(byte[] sequence) {
        int start = 2 + (sequence[1] < 0 ? sequence[1] & 0x7f : 0);
        return Arrays.copyOfRange(sequence, start, start + 2 + (sequence[start + 1] & 0x7f));
    }

    /** Returns a value in DER that is shorter than 64 KiB. */
    private static byte[] der(int tag, byte[]... parts) {
        int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
        int lengthBytes = length < 0x80 ? 0 : length < 0x100 ? 1 : 2;
        ByteBuffer value = ByteBuffer.allocate(2 + lengthBytes + length).put((byte) tag);
        value.put((byte) (lengthBytes == 0 ? length : 0x80 | lengthBytes));
        for (int i = lengthBytes - 1; i >= 0; i--) {
            value.put((byte) (length >> (8 * i)));
        }
        Arrays.stream(parts).forEach(value::put);
        return value.array();
    }

    private static boolean belongsTo(PrivateKey key, PublicKey other) throws GeneralSecurityException {
        String algorithm = other.getAlgorithm().equals("EC") ? "SHA256withECDSA" : other.getAlgorithm();
        Signature probe = Signature.getInstance(other instanceof RSAKey ? "SHA256withRSA" : algorithm);
        probe.initSign(key);
        probe.update((byte) 1);
        byte[] signed = probe.sign();
        probe.initVerify(other);
        probe.update((byte) 1);
        return probe.verify(signed);
    }

    private static List<X509Certificate> chain(X509Certificate own, List<X509Certificate> all) {
        List<X509Certificate> chain = new ArrayList<>(List.of(own));
        for (int i = 0; i < chain.size(); i++) {
            for (X509Certificate other : all) {
                if (other.getSubjectX500Principal().equals(chain.get(i).getIssuerX500Principal())
                        && !chain.contains(other)) {
                    chain.add(other);
                }
            }
        }
        return List.copyOf(chain);
    }

    /** Does not show the key. */
    @Override
    public String toString() {
        return chain.getFirst().getSubjectX500Principal().toString();
    }
}
