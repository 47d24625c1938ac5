// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.tls;

import io.consenso.ForeignText;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAKey;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * A key of this process, and its certificate followed by those of its issuers. The key tells which certificates of a file are
 * the own ones, so their order does not matter. There may be several, for example if a renewal was appended.
 *
 * @param choiceEnd when the next certificate of the file becomes valid or expires, after which another may be the best
 */
record OwnCertificate(PrivateKey key, List<X509Certificate> chain, Instant choiceEnd) {
    private static final int CERTIFICATES_MAX = 64;

    /** RSA with 16,384 bits, the longest key that the JDK accepts, needs less than 10 KiB. */
    private static final int KEY_BYTES_MAX = 16 << 10;

    /**
     * Returns the valid certificates for which there is a key, the one that expires last first. If none is valid, returns one
     * that is not.
     */
    static List<OwnCertificate> candidates(
            KeyMaterial certificates, KeyMaterial keys, List<X509Certificate> authorities) throws IOException {
        List<X509Certificate> all = new ArrayList<>(certificates.certificates());
        if (all.size() > CERTIFICATES_MAX) {
            throw certificates.file().unusable("it contains more than " + CERTIFICATES_MAX + " certificates");
        } else if (keys.keys().size() > CERTIFICATES_MAX) {
            throw keys.file().unusable("it contains more than " + CERTIFICATES_MAX + " keys");
        } else if (keys.keys().stream().anyMatch(encoded -> encoded.length > KEY_BYTES_MAX)) {
            throw keys.file().unusable("the key is longer than " + (KEY_BYTES_MAX >> 10) + " KiB");
        }
        Instant now = Instant.now();
        all.sort(Comparator.comparing((X509Certificate each) -> isValid(each, now))
                .thenComparing(X509Certificate::getNotAfter)
                .reversed());
        List<OwnCertificate> found = new ArrayList<>();
        String doubt = "";
        for (X509Certificate certificate : all) {
            if (!found.isEmpty() && !isValid(certificate, now)) {
                break;
            }
            for (byte[] encoded : keys.keys()) {
                try {
                    PrivateKey parsed = parse(encoded, certificate.getPublicKey());
                    if (belongsTo(parsed, certificate.getPublicKey())) {
                        found.add(new OwnCertificate(
                                parsed, chain(certificate, all, authorities, now), nextChange(all, now)));
                        break;
                    }
                } catch (GeneralSecurityException | RuntimeException e) {
                    doubt = ", or is damaged or not supported (as a key for "
                            + certificate.getPublicKey().getAlgorithm() + ": " + ForeignText.reason(e) + ")";
                }
            }
        }
        if (found.isEmpty()) {
            throw keys.file().unusable("the key does not belong to the certificate in " + certificates.file() + doubt);
        }
        return found;
    }

    private static Instant nextChange(List<X509Certificate> all, Instant now) {
        return all.stream()
                .flatMap(each -> Stream.of(
                        each.getNotBefore().toInstant(), each.getNotAfter().toInstant()))
                .filter(moment -> !moment.isBefore(now))
                .min(Comparator.naturalOrder())
                .orElse(Instant.MAX);
    }

    /**
     * Returns the certificate followed by its issuers. Leaves out spare issuers, so that the chain expires only when it stops
     * working: one that has been renewed, and one that is not valid while another issuer or a trusted authority does its job.
     *
     * @param all the valid certificates first, and among them those that expire last
     */
    private static List<X509Certificate> chain(
            X509Certificate own, List<X509Certificate> all, List<X509Certificate> authorities, Instant now) {
        List<X509Certificate> chain = new ArrayList<>(List.of(own));
        for (int i = 0; i < chain.size(); i++) {
            X509Certificate issued = chain.get(i);
            boolean hasIssuer = authorities.stream().anyMatch(authority -> hasIssued(authority, issued));
            for (X509Certificate issuer : all) {
                if (hasIssued(issuer, issued)) {
                    boolean isSpare = hasIssuer && !isValid(issuer, now);
                    if (!isSpare && chain.stream().noneMatch(known -> isRenewal(known, issuer))) {
                        chain.add(issuer);
                    }
                    hasIssuer = true;
                }
            }
        }
        return List.copyOf(chain);
    }

    private static boolean hasIssued(X509Certificate issuer, X509Certificate issued) {
        try {
            if (issuer.getSubjectX500Principal().equals(issued.getIssuerX500Principal())) {
                issued.verify(issuer.getPublicKey());
                return true;
            }
        } catch (GeneralSecurityException _) {
            // The issuer has the same name, but another key.
        }
        return false;
    }

    private static boolean isRenewal(X509Certificate one, X509Certificate other) {
        return one.getPublicKey().equals(other.getPublicKey())
                && one.getSubjectX500Principal().equals(other.getSubjectX500Principal())
                && one.getIssuerX500Principal().equals(other.getIssuerX500Principal());
    }

    private static boolean isValid(X509Certificate certificate, Instant now) {
        return !now.isBefore(certificate.getNotBefore().toInstant())
                && !now.isAfter(certificate.getNotAfter().toInstant());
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
            byte[] wrapped =
                    Der.sequence(version, Der.firstValue(of.getEncoded()), Der.value(Der.OCTET_STRING, encoded));
            return factory.generatePrivate(new PKCS8EncodedKeySpec(wrapped));
        }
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

    /** Does not show the key. */
    @Override
    public String toString() {
        return chain.getFirst().getSubjectX500Principal().toString();
    }
}
