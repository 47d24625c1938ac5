// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.kubernetes;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.consenso.Addresses;
import io.consenso.ForeignText;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/**
 * Sends GET requests to the API server over one connection. Thread-safe.
 *
 * <p>It uses a socket, because {@code HttpClient} needs a third more CPU time for the first request, and a module that a
 * trimmed runtime may lack. {@code HttpsURLConnection} cannot close an idle connection, and returns a body that is cut
 * short as if it were complete.
 */
final class ApiClient {
    private final InetSocketAddress server;
    private final ServiceAccount account;
    private final int timeoutMillis;
    private final Backoff backoff;
    private @Nullable Connection open;

    private record Connection(Socket tcp, SSLSocket tls, InputStream in) {}

    /** @param timeout how long the server may be silent */
    ApiClient(InetSocketAddress server, ServiceAccount account, Duration timeout, Backoff backoff) {
        this.server = server;
        this.account = account;
        this.backoff = backoff;
        timeoutMillis = Math.toIntExact(timeout.toMillis());
    }

    /** Never waits for the end of a pause. Until then, it returns the answer that has caused the pause. */
    synchronized Response get(String path) throws IOException {
        Optional<Response> refusal = backoff.refusal();
        if (refusal.isPresent()) {
            return refusal.get();
        }
        String request = "GET " + path + " HTTP/1.1\r\nHost: " + Addresses.format(server)
                + "\r\nAuthorization: Bearer " + account.token()
                + "\r\nAccept: application/json\r\nUser-Agent: consenso\r\n\r\n";
        try {
            return send(request.getBytes(ISO_8859_1));
        } catch (IOException e) {
            disconnect();
            throw new IOException(
                    "cannot ask the Kubernetes API at " + Addresses.format(server) + ": " + ForeignText.reason(e), e);
        }
    }

    private Response send(byte[] request) throws IOException {
        if (open != null) {
            try {
                return exchange(open, request);
            } catch (SocketTimeoutException e) {
                throw e;
            } catch (IOException _) {
                // The server may close a connection at any time.
                disconnect();
            }
        }
        open = connect();
        return exchange(open, request);
    }

    private Response exchange(Connection connection, byte[] request) throws IOException {
        connection.tls().getOutputStream().write(request);
        Response response = Response.read(connection.in());
        backoff.record(response);
        if (response.isLast()) {
            disconnect();
        }
        return response;
    }

    private Connection connect() throws IOException {
        SSLContext context = trusting(account.authorities());
        Socket tcp = new Socket(Proxy.NO_PROXY);
        try {
            tcp.connect(new InetSocketAddress(server.getHostString(), server.getPort()), timeoutMillis);
            tcp.setSoTimeout(timeoutMillis);
            tcp.setTcpNoDelay(true);
            SSLSocket tls = (SSLSocket)
                    context.getSocketFactory().createSocket(tcp, server.getHostString(), server.getPort(), true);
            SSLParameters parameters = tls.getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
            tls.setSSLParameters(parameters);
            tls.startHandshake();
            return new Connection(tcp, tls, new BufferedInputStream(tls.getInputStream()));
        } catch (IOException | RuntimeException e) {
            tcp.close();
            throw e;
        }
    }

    private SSLContext trusting(String authorities) throws IOException {
        try {
            KeyStore store = KeyStore.getInstance("PKCS12");
            store.load(null, null);
            for (Certificate authority : CertificateFactory.getInstance("X.509")
                    .generateCertificates(new ByteArrayInputStream(authorities.getBytes(ISO_8859_1)))) {
                store.setCertificateEntry(Integer.toString(store.size()), authority);
            }
            if (store.size() == 0) {
                throw new CertificateException("it has no certificate");
            }
            TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
            trust.init(store);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(new KeyManager[0], trust.getTrustManagers(), null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot use " + account.directory().resolve("ca.crt") + ": " + e.getMessage(), e);
        }
    }

    /** Closes the TCP socket, because closing TLS may wait for the server. */
    synchronized void disconnect() {
        Connection closing = open;
        open = null;
        try {
            if (closing != null) {
                closing.tcp().close();
            }
        } catch (IOException _) {
            // The socket is not used again.
        }
    }
}
