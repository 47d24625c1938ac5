// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.tls;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.consenso.Bytes;
import io.consenso.ForeignText;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.CharBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.UnrecoverableKeyException;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The certificates and private keys in one file: PEM, DER, PKCS #12 or JKS. The content tells the format; the name of
 * the file does not matter. The JDK parses everything but the lines around a block of PEM.
 */
final class KeyMaterial {
    private static final Pattern BLOCK = Pattern.compile("-----BEGIN ([A-Z0-9 ]{1,40})-----([^-]*+)(-----END)?");

    /** The first bytes in hexadecimal: a sequence, its length, and a version. */
    private static final String SEQUENCE = "30([0-7].|80|81..|82....|83......|84........)";

    private static final Pattern PKCS_12 = Pattern.compile(SEQUENCE + "020103.*");
    private static final Pattern DER_KEY = Pattern.compile(SEQUENCE + "02010[01].*");
    private static final Pattern DER = Pattern.compile(SEQUENCE + "(30|06).*");
    private static final String JKS = "feedfeed";

    private final TlsFile file;
    private final List<X509Certificate> certificates = new ArrayList<>();
    private final List<byte[]> keys = new ArrayList<>();
    private boolean hasEncryptedKey;
    private String noCertificate = "it contains no certificate";

    private KeyMaterial(TlsFile file) {
        this.file = file;
    }

    /** Parses the file. Asks for the password only if the file is a key store. */
    static KeyMaterial of(TlsFile file, Password password) throws IOException {
        KeyMaterial material = new KeyMaterial(file);
        try {
            material.parse(password);
        } catch (GeneralSecurityException | RuntimeException e) {
            throw file.unusable("it is damaged: " + ForeignText.reason(e), e);
        } catch (StackOverflowError _) {
            // The JDK follows nested values by recursion.
            throw file.unusable("it is damaged: its values are nested too deeply");
        }
        return material;
    }

    /** Supplies the password of a key store; an empty one if there is none. */
    interface Password {
        char[] get() throws IOException;
    }

    /** Returns whether the file is PKCS #12 or JKS. */
    static boolean isStore(TlsFile file) {
        String start = start(file);
        return start.startsWith(JKS) || PKCS_12.matcher(start).matches();
    }

    private static String start(TlsFile file) {
        Bytes content = file.content();
        return HexFormat.of()
                .formatHex(content.slice(0, Math.min(content.length(), 16)).toArray());
    }

    private void parse(Password password) throws IOException, GeneralSecurityException {
        String start = start(file);
        String text = file.text();
        if (isStore(file)) {
            parseStore(start.startsWith(JKS) ? "JKS" : "PKCS #12", password.get());
        } else if (text.contains("-----BEGIN")) {
            parsePem(text);
        } else if (DER_KEY.matcher(start).matches()) {
            keys.add(file.content().toArray());
        } else if (DER.matcher(start).matches()) {
            parseCertificates(file.content().toArray());
        } else {
            throw file.unusable(text.isBlank() ? "the file is empty" : "it is not PEM, DER, PKCS #12 or JKS");
        }
    }

    private void parsePem(String text) throws IOException, CertificateException {
        Matcher block = BLOCK.matcher(text);
        while (block.find()) {
            String label = block.group(1);
            // The header "Proc-Type" begins a key that is encrypted in the old format of OpenSSL.
            if (label.equals("ENCRYPTED PRIVATE KEY") || text.startsWith("-Type", block.end())) {
                hasEncryptedKey = true;
            } else if (block.group(3) == null) {
                throw file.unusable("its " + label + " is cut off or damaged");
            } else {
                parseBlock(label, block.group(2));
            }
        }
    }

    private void parseBlock(String label, String base64) throws IOException, CertificateException {
        switch (label) {
            case "CERTIFICATE", "X509 CERTIFICATE", "PKCS7", "CMS" ->
                parseCertificates(Base64.getMimeDecoder().decode(base64));
            case "PRIVATE KEY", "RSA PRIVATE KEY", "EC PRIVATE KEY" ->
                keys.add(Base64.getMimeDecoder().decode(base64));
            case "TRUSTED CERTIFICATE" -> parseTrusted(Base64.getMimeDecoder().decode(base64));
            default -> {
                // For example the parameters of a curve, which the certificate has too.
            }
        }
    }

    /** OpenSSL may append settings that forbid the use of the certificate. The JDK does not read them. */
    private void parseTrusted(byte[] der) throws IOException, CertificateException {
        Certificate certificate =
                CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(der));
        if (certificate.getEncoded().length != der.length) {
            throw file.unusable("it contains a TRUSTED CERTIFICATE with settings; convert it with: openssl x509");
        }
        add(List.of(certificate));
    }

    private void parseCertificates(byte[] der) throws CertificateException {
        add(CertificateFactory.getInstance("X.509").generateCertificates(new ByteArrayInputStream(der)));
    }

    private void add(Collection<? extends Certificate> found) {
        found.forEach(certificate -> certificates.add((X509Certificate) certificate));
    }

    private void parseStore(String format, char[] password) throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance(format.equals("JKS") ? "JKS" : "PKCS12");
        try {
            store.load(new ByteArrayInputStream(file.content().toArray()), password);
            for (String alias : Collections.list(store.aliases())) {
                if (store.entryInstanceOf(alias, KeyStore.PrivateKeyEntry.class)) {
                    add(List.of(store.getCertificateChain(alias)));
                    keys.add(store.getKey(alias, password).getEncoded());
                } else if (store.isCertificateEntry(alias)) {
                    add(List.of(store.getCertificate(alias)));
                }
            }
        } catch (IOException | UnrecoverableKeyException e) {
            throw file.unusable(whyUnopened(format, password, e), e);
        }
        noCertificate += " that Java reads; write the store with keytool";
    }

    private static String whyUnopened(String format, char[] password, Exception error) {
        if (!format.equals("JKS") && !US_ASCII.newEncoder().canEncode(CharBuffer.wrap(password))) {
            return "cannot open the " + format + " store: Java may accept only a password in ASCII";
        }
        if (!(error instanceof UnrecoverableKeyException || error.getCause() instanceof UnrecoverableKeyException)) {
            return "cannot open the " + format + " store: " + ForeignText.reason(error);
        }
        return password.length == 0
                ? "the " + format + " store needs a password; write it to the file " + TlsFiles.PASSWORD + " beside it"
                : "the password of the " + format + " store is wrong, or the store is damaged";
    }

    TlsFile file() {
        return file;
    }

    /** Returns the certificates, at least one. */
    List<X509Certificate> certificates() throws IOException {
        if (certificates.isEmpty()) {
            throw file.unusable(
                    keys.isEmpty() && !hasEncryptedKey ? noCertificate : "it contains a key, but no certificate");
        }
        return certificates;
    }

    /** Returns the private keys, at least one, as DER in PKCS #1, SEC 1 or PKCS #8. */
    List<byte[]> keys() throws IOException {
        if (keys.isEmpty()) {
            throw file.unusable(
                    hasEncryptedKey
                            ? "the key is encrypted; use PKCS #12, or decrypt it with: openssl pkey"
                            : "it contains no private key in PKCS #1, SEC 1 or PKCS #8");
        }
        if (keys.size() > 1 && isStore(file)) {
            throw file.unusable("the store contains " + keys.size() + " keys; it must contain one");
        }
        return keys;
    }
}
