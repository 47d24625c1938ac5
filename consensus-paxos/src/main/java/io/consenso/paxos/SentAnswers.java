// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos;

import io.consenso.PeerId;
import java.util.HashMap;
import java.util.Map;

/**
 * Keeps a replica from answering a repeated request while its first answer is still on the way. A {@linkplain
 * LossProbes probe} follows each long answer. Only a request that arrives after the reply to it shows a loss.
 */
final class SentAnswers {
    /** An answer that fits one packet costs no more than a probe and its reply. */
    private static final long SHORT_BYTES_MAX = 1 << 10;

    private final LossProbes probes;
    private final boolean isAfterPersist;
    private final Map<PeerId, Answer> answers = new HashMap<>();

    private record Answer(long upTo, long probe) {}

    /** @param isAfterPersist whether the answers wait for the disk */
    SentAnswers(LossProbes probes, boolean isAfterPersist) {
        this.probes = probes;
        this.isAfterPersist = isAfterPersist;
    }

    /** Records an answer to the requests up to this slot or ballot, with this many bytes of entries. */
    void sent(PeerId to, long upTo, long bytes) {
        if (bytes > SHORT_BYTES_MAX) {
            answers.put(to, new Answer(upTo, probe(to)));
        }
    }

    /** Returns whether to answer a request for this slot or ballot. Otherwise repeats the probe, which may be lost. */
    boolean admits(PeerId from, long requested) {
        Answer answer = answers.get(from);
        if (answer == null || requested > answer.upTo() || probes.isAnswered(from, answer.probe())) {
            return true;
        }
        probe(from);
        return false;
    }

    private long probe(PeerId peer) {
        return isAfterPersist ? probes.sendAfterPersist(peer) : probes.send(peer);
    }

    void forget(PeerId peer) {
        answers.remove(peer);
    }
}
