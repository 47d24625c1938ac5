// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.change;

import io.consenso.tests.processes.change.Application.Action;
import io.consenso.tests.processes.change.Application.Request;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/** Draws requests, and computes the reports that every build must give after them. It uses no part of the library. */
final class ShopModel {
    /** The delay of a timer that fires before the next check. */
    static final Duration SOON = Duration.ofMillis(100);

    /** The delay of a timer that outlasts a rollout and a rollback. */
    static final Duration LATE = Duration.ofMinutes(2);

    static final int FIRST_ORDERS = 40;

    private final Map<Integer, Integer> prices = new TreeMap<>();
    private final Map<Integer, Integer> states = new TreeMap<>();
    private final Map<Integer, Integer> customers = new TreeMap<>();
    private final Map<Integer, String> placed = new TreeMap<>();
    private final Map<Integer, Integer> fees = new TreeMap<>();
    private final Map<Integer, Integer> waitingFees = new HashMap<>();
    private final RandomGenerator random;

    /** The only one of the first orders with kind 1. A check that samples a few rows or timers misses it. */
    private final int rareId;

    ShopModel(RandomGenerator random) {
        this.random = random;
        this.rareId = random.nextInt(17, 23);
    }

    Request place() {
        int id = placed.size();
        int usualKind = id < FIRST_ORDERS ? 2 * random.nextInt(2) : random.nextInt(3);
        int kind = id == rareId ? 1 : usualKind;
        int price = random.nextInt(2, 100);
        boolean isLate = id == rareId || id % 2 == 0;
        prices.put(id, price);
        states.put(id, kind);
        customers.put(id, id % 5);
        placed.put(id, price + "/" + kind);
        (isLate ? waitingFees : fees).put(id, price + kind);
        return new Request(Action.PLACE, id, kind, price, (isLate ? LATE : SOON).toMillis());
    }

    Request move() {
        int id = anyOrder();
        int kind = random.nextInt(3);
        states.put(id, kind);
        return new Request(Action.MOVE, id, kind, 0, 0);
    }

    Request cancel() {
        int id = anyOrder();
        List.of(prices, states, customers, waitingFees).forEach(map -> map.remove(id));
        return new Request(Action.CANCEL, id, 0, 0, 0);
    }

    void fireLateTimers() {
        fees.putAll(waitingFees);
        waitingFees.clear();
    }

    Map<String, Map<Integer, ?>> reports() {
        return new TreeMap<>(Map.of(
                "prices",
                prices,
                "states",
                states,
                "customers",
                customers,
                "invoices",
                placed,
                "shelves",
                placed,
                "fees",
                fees));
    }

    private int anyOrder() {
        List<Integer> ids = prices.keySet().stream()
                .filter(id -> id != rareId && id < FIRST_ORDERS)
                .toList();
        return ids.get(random.nextInt(ids.size()));
    }
}
