// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.engine.parts;

import io.consenso.Internal;
import io.consenso.PeerId;
import io.consenso.engine.Engine;
import io.consenso.engine.Progress.ReadGrant;
import io.consenso.engine.Ready.Send;
import io.consenso.engine.parts.internal.ReusedLists;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/**
 * Collects what the next poll returns apart from log changes: messages, answers to reads, and refused proposals. Each
 * {@code take} method returns the collected items as an immutable list and removes them.
 *
 * @param <M> the engine's message type
 * @hidden
 */
@Internal
@SuppressWarnings("InvalidBlockTag")
public final class Outbox<M> {
    private final ArrayList<Send<M>> now = new ArrayList<>();
    private final ArrayList<Send<M>> afterPersist = new ArrayList<>();
    private final ArrayList<ReadGrant> grants = new ArrayList<>();
    private final ArrayList<Long> readsRefused = new ArrayList<>();
    private final ArrayList<Long> proposalsRefused = new ArrayList<>();

    /** Creates an empty outbox. */
    public Outbox() {}

    /** Adds a message that may be sent at once. */
    public void sendNow(PeerId to, M message) {
        now.add(new Send<>(to, message));
    }

    /** Adds a message that may be sent only after all previous changes, and those of the next poll, are durable. */
    public void sendAfterPersist(PeerId to, M message) {
        afterPersist.add(new Send<>(to, message));
    }

    /** Grants a read. It may be served when the state machine has applied all entries up to {@code atIndex}. */
    public void grant(long readId, long atIndex) {
        grants.add(new ReadGrant(readId, atIndex));
    }

    /** Refuses a read. */
    public void refuseRead(long readId) {
        readsRefused.add(readId);
    }

    /** Refuses several reads. */
    public void refuseReads(Collection<Long> readIds) {
        readsRefused.addAll(readIds);
    }

    /** Refuses a proposal, which is not in the log and never will be. */
    public void refuse(Engine.Proposal proposal) {
        proposalsRefused.add(proposal.id());
    }

    /**
     * Moves all messages that wait for a write to those that may be sent at once. Called when no write is in progress.
     */
    public void releaseAfterPersist() {
        if (!afterPersist.isEmpty()) {
            now.addAll(takeAfterPersist());
        }
    }

    /** Returns whether the outbox contains granted reads, refused reads or refused proposals. */
    public boolean hasAnswers() {
        return !(grants.isEmpty() && readsRefused.isEmpty() && proposalsRefused.isEmpty());
    }

    /** Returns the messages for {@link io.consenso.engine.Ready#sendNow()}. */
    public List<Send<M>> takeNow() {
        return ReusedLists.take(now);
    }

    /** Returns the messages for {@link io.consenso.engine.Ready#sendAfterPersist()}. */
    public List<Send<M>> takeAfterPersist() {
        return ReusedLists.take(afterPersist);
    }

    /** Returns the granted reads for {@link io.consenso.engine.Progress#reads()}. */
    public List<ReadGrant> takeGrants() {
        return ReusedLists.take(grants);
    }

    /** Returns the read ids for {@link io.consenso.engine.Progress#readsRefused()}. */
    public List<Long> takeReadsRefused() {
        return ReusedLists.take(readsRefused);
    }

    /** Returns the proposal ids for {@link io.consenso.engine.Progress#refused()}. */
    public List<Long> takeProposalsRefused() {
        return ReusedLists.take(proposalsRefused);
    }
}
