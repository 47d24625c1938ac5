// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.advice;

import io.consenso.ForeignText;
import io.consenso.PeerId;
import io.consenso.spi.Transport;
import java.util.Optional;
import java.util.Set;

/** Explains why no peer answers. */
public final class Silence {
    private Silence() {}

    /** A transport that knows more about the silence than its client does. */
    public interface Explained {
        /** Returns the text that replaces the guess of the client. Never blocks. */
        String explainSilence(String guess);
    }

    /** Returns the failed connections. The guess follows them, unless they explain the silence of every peer. */
    public static String explain(Transport transport, Set<PeerId> asked, String usualGuess) {
        String guess = transport instanceof Explained known ? known.explainSilence(usualGuess) : usualGuess;
        boolean explainsAll = asked.stream()
                .allMatch(peer -> peer.equals(transport.self())
                        || transport.connectFailure(peer).isPresent());
        return failedConnections(transport, asked)
                .map(failed -> explainsAll ? failed : failed + "; for the other nodes, " + guess)
                .orElse(guess);
    }

    /** Returns the addresses and errors of those peers to which the transport cannot connect. */
    public static Optional<String> failedConnections(Transport transport, Set<PeerId> peers) {
        return peers.stream()
                .filter(peer -> !peer.equals(transport.self()))
                .sorted()
                .flatMap(peer -> transport.connectFailure(peer).stream())
                .distinct()
                .reduce((first, next) -> first + ", " + next)
                .map(failures -> "cannot connect to " + ForeignText.line(failures));
    }
}
