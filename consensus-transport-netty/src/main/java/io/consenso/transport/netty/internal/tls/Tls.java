// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.tls;

import io.consenso.ForeignText;
import io.consenso.spi.Surroundings;
import io.consenso.transport.netty.NettyOptions;
import io.consenso.transport.netty.internal.report.RateLimitedLog;
import io.consenso.transport.netty.proto.Hello;
import io.netty.channel.Channel;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * Adds TLS to connections, with the newest files or keys that were usable. Thread-safe.
 *
 * <p>A renewed certificate waits while members would refuse it in a {@linkplain CertificateUse use} in which they accept
 * the previous one. Changed authorities never wait, because the removal of one must lock out its certificates.
 */
public final class Tls {
    static final String PROTOCOL = "TLSv1.3";

    private static final String OWN_TOPIC = "own certificate";

    private final NettyOptions options;
    private final TlsFiles.Source source;
    private final RateLimitedLog log;
    private final HandshakeThreads handshakes;
    private final AdmittedPeers admitted;
    private final AtomicBoolean isReloading = new AtomicBoolean();
    private final AtomicBoolean isChecking = new AtomicBoolean();
    private volatile TlsFiles files;
    private volatile TlsContext context;

    /** The context of {@link #files}, while {@link #context} has a previous certificate instead. */
    private volatile @Nullable TlsContext waiting;

    /** When the own certificate must be chosen from {@link #files} again, even if they have not changed. */
    private volatile Instant choiceEnd;

    private volatile Optional<String> problem = Optional.empty();

    /** Why the last reload has failed. The process would not start with these files. */
    private volatile Optional<String> unusable = Optional.empty();

    public Tls(NettyOptions options, TlsFiles.Source source, RateLimitedLog log) throws IOException {
        Surroundings ofCaller = Surroundings.capture();
        NettyOptions.Builder surrounded = options.toBuilder();
        options.tlsPassword().ifPresent(password -> surrounded.tlsPassword(() -> ofCaller.call(password::get)));
        this.options = surrounded.build();
        this.source = source;
        this.log = log;
        files = source.read();
        context = files.toContext(this.options);
        choiceEnd = context.choiceEnd();
        faultOf(context).ifPresent(fault -> log.warn(OWN_TOPIC, fault));
        admitted = new AdmittedPeers(log);
        handshakes = new HandshakeThreads(
                Math.max(1, Runtime.getRuntime().availableProcessors() / 2),
                Surroundings.library().threads("consenso-tls-" + options.self()));
    }

    /**
     * Reads the files again on another thread, because a disk may block. Also checks the certificates of the connected
     * peers, even while the disk blocks.
     */
    public void reload(Executor threads) {
        runAlone(threads, isChecking, () -> admitted.check(context));
        runAlone(threads, isReloading, this::reloadNow);
    }

    private static void runAlone(Executor threads, AtomicBoolean isRunning, Runnable task) {
        if (!isRunning.get()) {
            threads.execute(() -> {
                if (isRunning.compareAndSet(false, true)) {
                    try {
                        task.run();
                    } finally {
                        isRunning.set(false);
                    }
                }
            });
        }
    }

    private void reloadNow() {
        TlsContext next = waiting;
        TlsContext previous = context;
        try {
            TlsFiles now = source.read();
            if (!now.equals(files) || Instant.now().isAfter(choiceEnd)) {
                TlsContext changed = now.toContext(options);
                previous = changed.withIdentityOf(context);
                next = changed;
                files = now;
                choiceEnd = changed.choiceEnd();
                log.reset(OWN_TOPIC);
            }
            unusable = Optional.empty();
        } catch (IOException e) {
            // The warning names only the file that does not fit, because the path of the certificate cannot change.
            String inUse = files.own().map(own -> " in " + own.certificate()).orElse("");
            String warning =
                    String.valueOf(e.getMessage()).replace(inUse, "") + "; the previous " + kind() + " stay in use";
            log.warn("tls", warning);
            unusable = Optional.of(warning);
        }
        if (next != null) {
            choose(next, previous);
        }
    }

    /** Runs again at each reload while a certificate waits, because the previous one may have expired. */
    private void choose(TlsContext next, TlsContext previous) {
        boolean isClient = options.isClient();
        boolean isWorse = previous.identity().isPresent()
                && CertificateUse.of(isClient).stream()
                        .anyMatch(use -> use.fault(next, isClient).isPresent()
                                && use.fault(previous, isClient).isEmpty());
        context = isWorse ? previous : next;
        waiting = isWorse ? next : null;
        if (!isWorse) {
            log.reset("tls loaded");
            log.info("tls loaded", "new connections use the changed TLS " + kind());
            log.reset(OWN_TOPIC);
        }
        String consequence =
                isWorse ? "; the previous certificate stays in use until it expires or this process stops" : "";
        Optional<String> warning = faultOf(next).map(fault -> fault + consequence);
        warning.ifPresent(text -> log.warn(OWN_TOPIC, text));
        problem = warning.filter(_ -> isWorse);
    }

    private Optional<String> faultOf(TlsContext checked) {
        String name = files.own().map(own -> own.certificate().name()).orElse("");
        return CertificateUse.firstFault(checked, options.isClient())
                .map(fault -> "members may refuse the certificate in " + name + ": " + fault);
    }

    /** Returns why changed files are not in use. */
    public Optional<String> problem() {
        return unusable.or(() -> problem);
    }

    private String kind() {
        return options.tlsKeys().isPresent() ? "keys" : "files";
    }

    /** Returns when the own certificate that is in use, or one of its chain, expires. */
    public Optional<Instant> expiry() {
        return context.expiry();
    }

    TlsContext context() {
        return context;
    }

    public AdmittedPeers admitted() {
        return admitted;
    }

    public void secure(Channel channel, boolean isDialed) {
        SSLEngine engine = context.ssl().createSSLEngine();
        engine.setUseClientMode(isDialed);
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setProtocols(new String[] {PROTOCOL});
        // Not "need": the handshake of this transport refuses a missing certificate with a clear reason.
        parameters.setWantClientAuth(true);
        if (isDialed && !options.isClient()) {
            parameters.setApplicationProtocols(new String[] {HandshakeThreads.OF_MEMBER});
        }
        engine.setSSLParameters(parameters);
        handshakes.secure(channel, engine);
    }

    /**
     * Returns why the sender of this message is not who it claims to be. Checks its certificate again, because the JDK
     * does not when it resumes a session.
     */
    public Optional<String> refusal(Channel channel, Hello hello, boolean isDialed) {
        Credentials credentials = credentials(channel);
        try {
            if (credentials.hasCertificate()) {
                context.check(credentials.chain(), isDialed);
            }
        } catch (CertificateException e) {
            return Optional.of("the certificate of " + hello.getFrom() + " is refused: " + describe(e));
        }
        return credentials.refusal(hello, files.acceptsAnonymousClients());
    }

    public Credentials credentials(Channel channel) {
        SSLSession session = channel.pipeline().get(SslHandler.class).engine().getSession();
        try {
            return Credentials.of(Stream.of(session.getPeerCertificates())
                    .map(X509Certificate.class::cast)
                    .toList());
        } catch (SSLPeerUnverifiedException | CertificateException _) {
            return Credentials.NONE;
        }
    }

    /** Returns a text for the operator if TLS has caused this error. */
    public Optional<String> failure(Throwable error) {
        boolean isTls = error instanceof SSLException || error.getCause() instanceof SSLException;
        boolean isOtherSecret = options.secretFile().isPresent()
                && isRefusal(error)
                && !(error.getCause() instanceof NotSslRecordException);
        String guess = isOtherSecret ? "; the other side has another secret, or certificates instead of a secret" : "";
        return isTls ? Optional.of("TLS failed: " + describe(error) + guess) : Optional.empty();
    }

    /**
     * Returns whether an error of TLS is about a certificate or about the lack of TLS. Others may pass, for example if
     * the other side was too busy to finish the handshake. The JDK reports an alert of the other side only as text.
     */
    public static boolean isRefusal(Throwable error) {
        String message = String.valueOf(error.getMessage());
        return error instanceof CertificateException
                || error instanceof NotSslRecordException
                || message.contains("certificate")
                || message.contains("unknown_ca")
                || (error.getCause() != null && isRefusal(error.getCause()));
    }

    /** Returns the first cause of an error. */
    static String describe(Throwable error) {
        if (error.getCause() != null) {
            return describe(error.getCause());
        } else if (error instanceof NotSslRecordException) {
            return "the other side does not use TLS";
        } else if (error instanceof CertificateExpiredException) {
            return "the certificate has expired (" + error.getMessage() + ")";
        } else if (error instanceof CertificateNotYetValidException) {
            return "the certificate is not valid yet (" + error.getMessage() + ")";
        }
        return ForeignText.reason(error);
    }

    /** Ends the threads of the handshakes. */
    public void close() {
        handshakes.close();
    }
}
