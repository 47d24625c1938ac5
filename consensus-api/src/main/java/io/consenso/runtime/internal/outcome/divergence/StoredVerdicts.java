// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.outcome.divergence;

import io.consenso.Divergence;
import io.consenso.PeerId;
import io.consenso.runtime.internal.core.log.StoredState;
import io.consenso.runtime.internal.wire.EntryCodec;
import io.consenso.runtime.proto.Opponent;
import io.consenso.runtime.proto.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Keeps the verdicts that concern a replica in its hard state, so that a restart ends no dispute. Loop lane only. */
record StoredVerdicts(PeerId self, StoredState stored, DigestReports reports) {
    /** Returns the stored verdicts, and restores the last reports of the peers that they name. */
    List<Divergence> load() {
        List<Divergence> all = new ArrayList<>();
        stored.verdict().ifPresent(lost -> all.add(decode(self, lost, true)));
        for (Opponent opponent : stored.opponents()) {
            PeerId peer = PeerId.of(opponent.getPeer());
            all.add(decode(peer, opponent.getVerdict(), opponent.getOutvoted()));
            if (opponent.hasReport()) {
                reports.put(
                        peer,
                        new DigestReports.MemberReport(
                                opponent.getStorageId(),
                                EntryCodec.fromProto(opponent.getBuild()),
                                opponent.getReport()));
            }
        }
        reports.keepOpen(all);
        return all;
    }

    /**
     * Stores the verdict that this replica must accept, and those on peers that may be right.
     *
     * @param isAfterStart whether the start of another build may have caused the verdict against this replica
     */
    void store(Optional<Divergence> lost, boolean isAfterStart, List<Divergence> verdicts) {
        stored.setVerdict(
                lost.map(verdict -> encode(verdict).setAfterStart(isAfterStart).build()));
        stored.setOpponents(verdicts.stream()
                .filter(verdict -> !verdict.replica().equals(self))
                .filter(verdict ->
                        reports.isOpen(verdict) || (verdict.isOutvoted() && reports.isNewer(self, verdict.replica())))
                .map(this::encodeOpponent)
                .toList());
    }

    private Opponent encodeOpponent(Divergence verdict) {
        Opponent.Builder opponent = Opponent.newBuilder()
                .setPeer(verdict.replica().value())
                .setVerdict(encode(verdict))
                .setOutvoted(verdict.isOutvoted());
        reports.of(verdict.replica())
                .ifPresent(last -> opponent.setReport(last.report())
                        .setStorageId(last.storageId())
                        .setBuild(EntryCodec.toProto(last.build())));
        return opponent.build();
    }

    static Divergence decode(PeerId replica, Verdict verdict, boolean isOutvoted) {
        return new Divergence(replica, verdict.getIndex(), verdict.getFirst(), isOutvoted, verdict.getOfState());
    }

    private static Verdict.Builder encode(Divergence verdict) {
        return Verdict.newBuilder()
                .setIndex(verdict.index())
                .setFirst(verdict.isFirst())
                .setOfState(verdict.isOfState());
    }
}
