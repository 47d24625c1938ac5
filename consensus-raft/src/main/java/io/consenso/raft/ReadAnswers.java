// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.raft;

import io.consenso.engine.parts.ReadRounds;

/** Sends the leader's answer to a read. The receiver is the follower that forwarded the read, or this replica. */
final class ReadAnswers implements ReadRounds.Answers {
    private final RaftState state;

    ReadAnswers(RaftState state) {
        this.state = state;
    }

    @Override
    public void grant(ReadRounds.Reader reader, long index) {
        if (reader.from().isPresent()) {
            state.send(reader.from().get(), new Message.ReadIndexReply(state.term(), reader.id(), index));
        } else {
            state.outbox().grant(reader.id(), index);
        }
    }

    @Override
    public void refuse(ReadRounds.Reader reader) {
        if (reader.from().isPresent()) {
            state.send(reader.from().get(), new Message.ReadIndexRefused(state.term(), reader.id()));
        } else {
            state.outbox().refuseRead(reader.id());
        }
    }
}
