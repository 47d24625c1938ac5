// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.availability;

import io.consenso.ConsensusException;
import io.consenso.GroupCalls;
import io.consenso.TypedGroup;
import io.consenso.examples.ledger.Ledger;
import io.consenso.examples.ledger.Ledger.Answer;
import io.consenso.examples.ledger.Ledger.Booking;
import io.consenso.examples.ledger.Ledger.Lookup;
import io.consenso.examples.ledger.Ledger.Request;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ExecutionException;

/**
 * Each list is an account of {@code examples/ledger}. A write transfers one cent to it from an account of its own, with
 * the token as the note. Each read also checks the sum of all accounts, so no other client may open accounts meanwhile.
 */
final class LedgerLists implements Lists {
    private static final long FUNDS_CENTS = 1_000_000_000;
    private static final int PAGE = 1_000;

    private volatile long totalCents;

    @Override
    public void create(GroupCalls group, List<String> names) throws ExecutionException, InterruptedException {
        for (String name : names) {
            open(group, name, 0);
            open(group, funds(name), FUNDS_CENTS);
        }
        totalCents = ledger(group).query(new Ledger.Total()).get().cents();
    }

    private static void open(GroupCalls group, String account, long cents)
            throws ExecutionException, InterruptedException {
        try {
            ledger(group).propose(new Ledger.Open(account, cents)).get();
        } catch (ExecutionException e) {
            // An earlier attempt has opened it. For any other reason, the first transfer fails.
            if (!(e.getCause() instanceof ConsensusException.Rejected)) {
                throw e;
            }
        }
    }

    @Override
    public long append(GroupCalls group, String name, long token) throws ExecutionException, InterruptedException {
        var transfer = new Ledger.Transfer(funds(name), name, 1, Long.toString(token));
        return FUNDS_CENTS - ledger(group).propose(transfer).get().cents();
    }

    @Override
    public long length(GroupCalls group, String name) throws ExecutionException, InterruptedException {
        requireTotal(group);
        return statement(group, name, Long.MAX_VALUE, 0).cents();
    }

    @Override
    public List<Long> tokens(GroupCalls group, String name) throws ExecutionException, InterruptedException {
        requireTotal(group);
        Answer page = statement(group, name, Long.MAX_VALUE, PAGE);
        long cents = page.cents();
        Deque<Booking> bookings = new ArrayDeque<>();
        while (!page.bookings().isEmpty()) {
            page.bookings().forEach(bookings::addFirst);
            page = statement(group, name, bookings.getFirst().number(), PAGE);
        }
        // The first booking is the opening.
        List<Long> tokens = bookings.stream()
                .skip(1)
                .map(booking -> Long.valueOf(booking.transfer().note()))
                .toList();
        if (cents != tokens.size()) {
            throw new IllegalStateException(name + " has " + cents + " cents, but " + tokens.size() + " transfers");
        }
        return tokens;
    }

    private void requireTotal(GroupCalls group) throws ExecutionException, InterruptedException {
        long cents = ledger(group).query(new Ledger.Total()).get().cents();
        if (cents != totalCents) {
            throw new IllegalStateException("the sum of all accounts is " + cents + " instead of " + totalCents);
        }
    }

    private static Answer statement(GroupCalls group, String account, long beforeNumber, int limit)
            throws ExecutionException, InterruptedException {
        return ledger(group)
                .query(new Ledger.Statement(account, beforeNumber, limit))
                .get();
    }

    private static String funds(String name) {
        return name + ".funds";
    }

    private static TypedGroup<Request, Lookup, Answer, Booking> ledger(GroupCalls group) {
        return group.typed(Ledger.SCHEMA);
    }
}
