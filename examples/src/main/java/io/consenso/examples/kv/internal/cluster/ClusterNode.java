// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv.internal.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.consenso.PeerId;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/**
 * A node as Redis clients see it.
 *
 * @param port the port for clients
 * @param peerPort the port for the other nodes
 */
public record ClusterNode(PeerId id, String host, int port, int peerPort) {
    /** Returns the 40 hexadecimal digits that clients expect as the name of a node. */
    public String name() {
        try {
            return HexFormat.of()
                    .formatHex(
                            MessageDigest.getInstance("SHA-256")
                                    .digest(id.value().getBytes(UTF_8)),
                            0,
                            20);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    /** Returns the address as Redis writes it, without brackets around an IPv6 address. */
    public String address() {
        return host + ":" + port;
    }
}
