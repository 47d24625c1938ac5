// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.advice;

import io.consenso.ForeignText;
import io.consenso.PeerId;
import io.consenso.spi.Transport;
import java.util.List;
import java.util.Set;

/** Explains why no peer answers a client. */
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
        List<PeerId> peers = asked.stream()
                .filter(peer -> !peer.equals(transport.self()))
                .sorted()
                .toList();
        List<String> failures = peers.stream()
                .flatMap(peer -> transport.connectFailure(peer).stream())
                .toList();
        if (failures.isEmpty()) {
            return guess;
        }
        return "cannot connect to "
                + ForeignText.line(
                        String.join(", ", failures.stream().distinct().toList()))
                + (failures.size() < peers.size() ? "; for the other nodes, " + guess : "");
    }
}
