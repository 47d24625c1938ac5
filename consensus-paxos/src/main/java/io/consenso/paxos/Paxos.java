// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos;

import io.consenso.LogPosition;
import io.consenso.Membership;
import io.consenso.Role;
import io.consenso.engine.Engine;
import io.consenso.engine.EngineFactory;
import io.consenso.engine.LostEntry;
import io.consenso.paxos.internal.quorum.Quorums;
import io.consenso.paxos.internal.wire.Message;
import io.consenso.paxos.internal.wire.PaxosCodec;
import io.consenso.spi.Entry;
import io.consenso.spi.Log;
import io.consenso.spi.LogView;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Multi-Paxos (Lamport: The Part-Time Parliament, 1998; Paxos Made Simple, 2001). Pass {@link #engine()} to the builder
 * of a replica.
 *
 * <p>It is safe when messages are lost, repeated, reordered or delayed, when replicas crash, and with clocks of any
 * kind. Only {@linkplain PaxosOptions.Builder#leaseReads lease reads} depend on clocks. Any replica that reaches a
 * quorum can become leader, even if its log is behind.
 */
public final class Paxos {
    private Paxos() {}

    /** Returns a Multi-Paxos engine with {@link PaxosOptions#defaults()}. */
    public static EngineFactory<?> engine() {
        return engine(PaxosOptions.defaults());
    }

    /**
     * Returns a Multi-Paxos engine with these options. All replicas of a group should use the same options. Any number
     * of groups and threads may share the returned factory.
     */
    public static EngineFactory<?> engine(PaxosOptions options) {
        return new Factory(options);
    }

    /** Creates engines. The factory has no state, and its engines share nothing. */
    record Factory(PaxosOptions options) implements EngineFactory<Message> {
        @Override
        public String name() {
            return "paxos";
        }

        @Override
        public String describe(Membership membership) {
            return name() + ": " + Quorums.of(membership, options);
        }

        @Override
        public String settings(Membership membership) {
            return name() + ", " + Quorums.of(membership, options).sizes() + ", at most " + options.slotsMax()
                    + " slots ahead" + options.leaseTerms().settings();
        }

        @Override
        public Optional<String> refusal(Membership current, Membership requested) {
            return MembershipProposer.numberRefusal(current, requested);
        }

        @Override
        public int writeQuorum(Membership membership) {
            return Quorums.of(membership.voters(), options).write();
        }

        @Override
        public int electionQuorum(Membership membership) {
            return Quorums.of(membership.voters(), options).election();
        }

        @Override
        public Log.Batch continueAlone(Boot boot, long storageId) {
            return Recovery.continueAlone(boot, options, storageId);
        }

        @Override
        public boolean canRepair() {
            return true;
        }

        @Override
        public Log.Batch repair(LogView log, LogPosition snapshot) {
            return Recovery.repair(snapshot);
        }

        @Override
        public Log.Batch replace(LostEntry lost) {
            return new VoteReplacement(lost, options).decide();
        }

        @Override
        public Duration electionTimeout() {
            return options.electionTimeout();
        }

        @Override
        public boolean mayPause() {
            return options.leaseTerms().clockDriftMax().isEmpty();
        }

        @Override
        public Engine<Message> create(Boot boot) {
            return new PaxosEngine(Recovery.recover(boot, options));
        }

        @Override
        public Codec<Message> codec() {
            return new PaxosCodec();
        }

        /**
         * Returns no entries for a {@link Message.LearnReply}, because a replica requests the next one only after it
         * has stored the last one.
         */
        @Override
        public List<Entry> entries(Message message) {
            return message instanceof Message.LearnReply ? List.of() : PaxosCodec.entries(message);
        }

        @Override
        public List<Entry> requestedEntries(Message message) {
            return message instanceof Message.LearnReply reply ? reply.entries() : List.of();
        }

        @Override
        public boolean countsInQuorum(Message message, Role role) {
            return message.countsInQuorum();
        }

        @Override
        public boolean isCommitNotice(Message message) {
            // A quorum read on a follower waits for the notice, without a message to the leader.
            return message instanceof Message.Chosen && !options.quorumReads();
        }

        /**
         * Returns the bound on entries plus one payload, because the last entry of a {@link Message.Promise} may exceed
         * the bound.
         */
        @Override
        public long messageBytesMax(long payloadBytesMax) {
            return options.entriesBytesMax() + payloadBytesMax;
        }
    }
}
