// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.tls;

import io.consenso.PeerId;
import io.consenso.transport.netty.internal.report.RateLimitedLog;
import io.netty.channel.Channel;
import java.security.cert.CertificateException;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The connections whose other side may administer. That right ends when the certificate expires or is no longer
 * trusted. The connection of a client is then closed, so that it connects again with its renewed certificate. That of a
 * member stays open, because its groups need it. Thread-safe.
 */
@SuppressWarnings("FutureReturnValueIgnored") // the right has ended even if the channel cannot be closed
public final class Administrators {
    private final Map<PeerId, Right> rights = new ConcurrentHashMap<>();
    private final RateLimitedLog log;

    Administrators(RateLimitedLog log) {
        this.log = log;
    }

    private static final class Right {
        private final PeerId peer;
        private final boolean isMember;
        private final Channel channel;
        private final Credentials credentials;
        private final boolean isDialed;
        private final Instant expiry;
        private volatile @Nullable TlsContext checkedWith;

        Right(PeerId peer, boolean isMember, Channel channel, Credentials credentials, boolean isDialed) {
            this.peer = peer;
            this.isMember = isMember;
            this.channel = channel;
            this.credentials = credentials;
            this.isDialed = isDialed;
            expiry = TlsContext.expiryOf(credentials.chain()).orElseThrow();
        }
    }

    /** Records the credentials of the new connection of a peer, in place of those of an earlier one. */
    public void onConnect(PeerId peer, boolean isMember, Channel channel, Credentials credentials, boolean isDialed) {
        if (!credentials.mayAdminister()) {
            rights.remove(peer);
            return;
        }
        Right right = new Right(peer, isMember, channel, credentials, isDialed);
        rights.put(peer, right);
        channel.closeFuture().addListener(_ -> rights.remove(peer, right));
    }

    public boolean contains(PeerId peer) {
        return rights.containsKey(peer);
    }

    /** Ends the rights whose certificates are not valid any more. */
    void check(TlsContext context) {
        Instant now = Instant.now();
        for (Right right : rights.values()) {
            try {
                if (!context.equals(right.checkedWith) || now.isAfter(right.expiry)) {
                    context.check(right.credentials.chain(), right.isDialed);
                    right.checkedWith = context;
                }
            } catch (CertificateException e) {
                end(right, Tls.describe(e));
            }
        }
    }

    private void end(Right right, String reason) {
        rights.remove(right.peer, right);
        log.warn(
                "administrator",
                right.peer + " at " + right.channel.remoteAddress() + " may no longer administer: " + reason);
        if (!right.isMember) {
            right.channel.close();
        }
    }
}
