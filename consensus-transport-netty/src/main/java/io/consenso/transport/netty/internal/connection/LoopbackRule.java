// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.connection;

import io.consenso.Addresses;
import io.consenso.transport.netty.NettyOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;

/**
 * The rule that a transport without a credential stays on loopback, unless it is {@code insecure}. It judges the address on
 * which a node listens, not that of each caller, because a proxy makes remote callers look local.
 */
final class LoopbackRule {
    private static final String OTHER_WAYS = " For certificates of your own, set tls. For no protection, set insecure";

    private LoopbackRule() {}

    /** Throws if the options break the rule with an address that needs no lookup. */
    static void check(NettyOptions options) throws IOException {
        if (!options.isClient()) {
            checkListener(options, options.listen());
        }
        for (var peer : options.peers().entrySet()) {
            if (!peer.getKey().equals(options.self())) {
                require(dialRefusal(options, peer.getValue()));
            }
        }
    }

    static void checkListener(NettyOptions options, InetSocketAddress address) throws IOException {
        require(refusal(options, "listen on", address));
    }

    /** Returns why the process must not connect to this address, and what to do. Empty for a name that is unresolved. */
    static Optional<String> dialRefusal(NettyOptions options, InetSocketAddress address) {
        return refusal(options, "connect to", address);
    }

    /** Returns whether the address is known to be beyond loopback. Looks up no name. */
    static boolean isBeyondLoopback(InetSocketAddress address) {
        try {
            InetAddress host =
                    address.isUnresolved() ? InetAddress.ofLiteral(address.getHostString()) : address.getAddress();
            return !host.isLoopbackAddress();
        } catch (IllegalArgumentException _) {
            return false;
        }
    }

    private static Optional<String> refusal(NettyOptions options, String action, InetSocketAddress address) {
        if (options.usesTls() || options.insecure() || !isBeyondLoopback(address)) {
            return Optional.empty();
        }
        String problem = "cannot " + action + " " + Addresses.format(address) + " without a secret";
        String steps = options.isClient()
                ? " or a client key. 1. Get the secret of the cluster, or issue a key with 'consenso secret client-key FILE'."
                        + " 2. Name that file in "
                : ". 1. Create one for the cluster with 'consenso secret create FILE'."
                        + " 2. Copy it to each node, and name it in ";
        String upgrade =
                options.isClient() ? "" : " If other nodes still run without it, also set insecure until all have it.";
        return Optional.of(problem + steps + "CONSENSO_SECRET_FILE or the setting secretFile." + upgrade + OTHER_WAYS);
    }

    private static void require(Optional<String> refusal) throws IOException {
        if (refusal.isPresent()) {
            throw new IOException(refusal.get());
        }
    }
}
