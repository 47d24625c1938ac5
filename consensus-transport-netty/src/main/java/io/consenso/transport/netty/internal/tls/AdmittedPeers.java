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
 * The open connections whose other side has shown a certificate. Thread-safe.
 *
 * <p>If its authority or secret is removed, a connection is closed, so that a stolen key is locked out. If its certificate
 * merely expires, only the right to administer ends. The connection of an administrator's client is then closed, so that it
 * connects again with its renewed certificate. That of a member stays open, because its groups need it.
 */
@SuppressWarnings("FutureReturnValueIgnored") // the next check closes the channel again
public final class AdmittedPeers {
    private final Map<PeerId, Admitted> admitted = new ConcurrentHashMap<>();
    private final RateLimitedLog log;

    AdmittedPeers(RateLimitedLog log) {
        this.log = log;
    }

    private static final class Admitted {
        private final PeerId peer;
        private final boolean isMember;
        private final Channel channel;
        private final Credentials credentials;
        private final boolean isDialed;
        private final Instant expiry;
        private volatile boolean mayAdminister;
        private volatile @Nullable TlsContext checkedWith;

        Admitted(PeerId peer, boolean isMember, Channel channel, Credentials credentials, boolean isDialed) {
            this.peer = peer;
            this.isMember = isMember;
            this.channel = channel;
            this.credentials = credentials;
            this.isDialed = isDialed;
            expiry = TlsContext.expiryOf(credentials.chain()).orElseThrow();
            mayAdminister = credentials.mayAdminister();
        }
    }

    /** Records the credentials of the new connection of a peer, in place of those of an earlier one. */
    public void onConnect(PeerId peer, boolean isMember, Channel channel, Credentials credentials, boolean isDialed) {
        if (!credentials.hasCertificate()) {
            admitted.remove(peer);
            return;
        }
        Admitted added = new Admitted(peer, isMember, channel, credentials, isDialed);
        admitted.put(peer, added);
        channel.closeFuture().addListener(_ -> admitted.remove(peer, added));
    }

    public boolean isAdministrator(PeerId peer) {
        Admitted found = admitted.get(peer);
        return found != null && found.mayAdminister;
    }

    void check(TlsContext context) {
        Instant now = Instant.now();
        for (Admitted each : admitted.values()) {
            TlsContext before = each.checkedWith;
            boolean mayBeUntrusted = before == null || !context.trustsAllOf(before);
            try {
                if (mayBeUntrusted || (each.mayAdminister && now.isAfter(each.expiry))) {
                    context.check(each.credentials.chain(), each.isDialed);
                }
                each.checkedWith = context;
            } catch (CertificateException e) {
                end(each, mayBeUntrusted, Tls.describe(e));
            }
        }
    }

    private void end(Admitted ended, boolean isUntrusted, String reason) {
        ended.mayAdminister = false;
        String who = ended.peer + " at " + ended.channel.remoteAddress();
        if (isUntrusted) {
            log.info("untrusted", "closing the connection to " + who + ", whose secret or authority was removed");
        } else {
            log.warn("administrator", who + " may no longer administer: " + reason);
        }
        if (isUntrusted || !ended.isMember) {
            ended.channel.close();
        }
    }
}
