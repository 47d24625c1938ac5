// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.autopilot;

import io.consenso.autopilot.proto.Poll;
import java.util.ArrayDeque;
import java.util.Deque;

/** Remembers which groups of this process have changed their reports lately, for the polls of peers. Thread-safe. */
final class ChangeLog {
    static final int CHANGES_MAX = 2_048;

    private final long id;

    // Guarded by this.
    private final Deque<Integer> newestFirst = new ArrayDeque<>();
    private long position;

    /** @param id differs at each start */
    ChangeLog(long id) {
        this.id = id;
    }

    synchronized void add(String group) {
        position++;
        newestFirst.addFirst(group.hashCode());
        if (newestFirst.size() > CHANGES_MAX) {
            newestFirst.removeLast();
        }
    }

    synchronized Poll answer(Poll question) {
        long missed = position - question.getPosition();
        boolean isKnown = question.getLogId() == id && missed >= 0 && missed <= newestFirst.size();
        return Poll.newBuilder()
                .setAsker(question.getAsker())
                .setAskedAtNanos(question.getAskedAtNanos())
                .setAnswer(true)
                .setLogId(id)
                .setPosition(position)
                .setComplete(isKnown)
                .addAllChanged(newestFirst.stream()
                        .limit(isKnown ? missed : 0)
                        .distinct()
                        .toList())
                .build();
    }
}
