// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.raft;

import io.consenso.LogPosition;
import io.consenso.Membership;
import io.consenso.Role;
import io.consenso.engine.Engine;
import io.consenso.engine.EngineFactory;
import io.consenso.engine.LostEntry;
import io.consenso.spi.Entry;
import io.consenso.spi.Log;
import io.consenso.spi.LogView;
import java.time.Duration;
import java.util.List;

/**
 * Raft: a leader orders the commands, and a majority of the voters stores them (Ongaro, "Consensus: Bridging Theory and
 * Practice", 2014).
 *
 * <p>Pre-vote (9.6), check-quorum (6.2) and linearizable reads by read index (6.4) are always on. The members
 * change by joint consensus (4.3).
 */
public final class Raft {
    private Raft() {}

    /** Returns a Raft engine with {@link RaftOptions#defaults()}. */
    public static EngineFactory<?> engine() {
        return engine(RaftOptions.defaults());
    }

    /**
     * Returns a Raft engine with these options. All replicas of a group should use the same options. Any number of
     * groups and threads may share the returned factory.
     */
    public static EngineFactory<?> engine(RaftOptions options) {
        return new Factory(options);
    }

    /** Creates engines. The factory has no state, and its engines share nothing. */
    record Factory(RaftOptions options) implements EngineFactory<Message> {
        @Override
        public String name() {
            return "raft";
        }

        @Override
        public String settings(Membership membership) {
            return name() + options.leaseTerms().settings() + (mayPause() ? "" : ", kept in the log");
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
            return new RaftEngine(Recovery.recover(boot, options));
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
            return Recovery.repair(log, snapshot);
        }

        @Override
        public Log.Batch replace(LostEntry lost) {
            return new EntryReplacement(lost).decide();
        }

        @Override
        public Codec<Message> codec() {
            return new RaftCodec();
        }

        @Override
        public List<Entry> entries(Message message) {
            if (message instanceof Message.Append append) {
                return append.entries();
            }
            return message instanceof Message.MissingEntries missing ? missing.entries() : List.of();
        }

        @Override
        public boolean countsInQuorum(Message message, Role role) {
            return switch (message) {
                case Message.ToLeader _, Message.PreVoteReply _, Message.MissingEntries _, Message.VoteReply _ -> true;
                case Message.FromLeader _,
                        Message.ElectionRequest _,
                        Message.ReadIndexRequest _,
                        Message.ReadIndexReply _,
                        Message.ReadIndexRefused _,
                        Message.TermNotice _,
                        Message.Removed _ -> false;
            };
        }

        @Override
        public boolean isCommitNotice(Message message) {
            return message instanceof Message.CommitNotice;
        }

        @Override
        public long messageBytesMax(long payloadBytesMax) {
            return Math.max(options.entriesBytesMax(), payloadBytesMax);
        }
    }
}
