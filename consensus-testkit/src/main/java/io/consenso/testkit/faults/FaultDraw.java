// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.faults;

import io.consenso.testkit.faults.FaultKind.Limit;
import io.consenso.testkit.simulation.SimulatedTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Draws one schedule. */
final class FaultDraw {
    private static final long PRECISION_NANOS = 1_000;
    private static final double[] PACES = {0.4, 0.7, 1, 1, 2, 4};
    private static final double[] SHARES = {0, 0.25, 0.5, 0.75};

    private final RandomGenerator random;
    private final FaultOptions options;
    private final int nodes;
    private final long lengthNanos;
    private final List<Fault> drawn = new ArrayList<>();
    // Those that count for a limit and are not over yet.
    private final List<Fault> broken = new ArrayList<>();

    // What distinguishes this schedule from others.
    private final Map<FaultKind, Integer> weights;
    private final long everyNanos;
    private final long lastingNanos;
    private final double leaderShare;
    private final double burstShare;

    FaultDraw(RandomGenerator random, FaultOptions options, int nodes, Duration length) {
        if (nodes < 1) {
            throw new IllegalArgumentException("no nodes");
        }
        this.random = random;
        this.options = options;
        this.nodes = nodes;
        this.lengthNanos = length.toNanos();
        weights = kinds();
        everyNanos = paced(options.every());
        lastingNanos = paced(options.lasting());
        leaderShare = options.swarm() ? oneOf(SHARES) : 0.25;
        burstShare = options.swarm() ? oneOf(SHARES) : 0.25;
    }

    FaultSchedule draw() {
        if (!weights.isEmpty()) {
            for (long at = gap(); at < lengthNanos; at += gap()) {
                Fault fault = fault(kind(), at);
                broken.removeIf(one -> one.end().compareTo(fault.at()) <= 0);
                if (fits(fault.kind().limit(), fault.nodes())) {
                    add(fault);
                    if (fault.kind() == FaultKind.LATE_START && weights.containsKey(FaultKind.WIPED_DISK)) {
                        replaceTheFounders(at);
                    }
                    if (fault.kind() == FaultKind.LEAVE && nodes > 1 && random.nextInt(6) == 0) {
                        moveTheGroup(fault);
                    }
                }
            }
        }
        if (nodes > 2 && weights.containsKey(FaultKind.WIPED_DISK) && random.nextInt(3) == 0) {
            wipeAFounder();
        }
        return new FaultSchedule(drawn);
    }

    /**
     * Wipes a disk during the founding, or soon after the last late start, which random times would rarely hit. Often it
     * is the disk of the late node, and another node has not met it.
     */
    private void wipeAFounder() {
        Optional<Fault> late = drawn.stream()
                .filter(fault -> fault.kind() == FaultKind.LATE_START)
                .max(Comparator.comparing(Fault::end));
        Duration begin = late.map(Fault::end).orElse(Duration.ZERO);
        Duration delay = Duration.ofNanos(rounded((long) (100_000 * StrictMath.pow(10_000, random.nextDouble()))));
        Duration at = begin.plus(delay);
        if (at.toNanos() >= lengthNanos) {
            return;
        }
        List<Integer> order = shuffled();
        int wiped = late.filter(_ -> random.nextBoolean())
                .map(fault -> fault.nodes().getFirst())
                .orElse(order.get(0));
        Duration lasting = fault(FaultKind.WIPED_DISK, at.toNanos()).lasting();
        if (during(at, at.plus(lasting))
                .anyMatch(other ->
                        other.kind().limit() != Limit.NONE && other.nodes().equals(List.of(wiped)))) {
            return;
        }
        add(new Fault(at, FaultKind.WIPED_DISK, List.of(wiped), lasting, 0));
        if (weights.containsKey(FaultKind.CUT)
                && random.nextBoolean()
                && during(begin, at)
                                .filter(other -> other.kind().limit() == Limit.CUT)
                                .count()
                        < options.cutsMax()) {
            add(new Fault(begin, FaultKind.CUT, List.of(wiped, order.get(order.get(1) == wiped ? 2 : 1)), delay, 0));
        }
    }

    private Stream<Fault> during(Duration from, Duration to) {
        return drawn.stream()
                .filter(fault -> fault.at().compareTo(to) <= 0 && fault.end().compareTo(from) >= 0);
    }

    private Map<FaultKind, Integer> kinds() {
        Map<FaultKind, Integer> possible = options.weights().entrySet().stream()
                .filter(entry -> nodes > 1 || isForOne(entry.getKey()))
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue, (a, _) -> a, TreeMap::new));
        if (!options.swarm() || possible.isEmpty()) {
            return possible;
        }
        int character = random.nextInt(8);
        if (character > 1) {
            double share = 0.15 + 0.6 * random.nextDouble();
            possible.keySet().removeIf(_ -> possible.size() > 1 && random.nextDouble() >= share);
        } else if (character == 1) {
            FaultKind only = pick(possible);
            possible.keySet().removeIf(kind -> kind != only);
        }
        return possible;
    }

    private static boolean isForOne(FaultKind kind) {
        return kind.part() != FaultKind.Part.NETWORK && !kind.isDamage();
    }

    private long paced(Duration mean) {
        return options.swarm() ? (long) (mean.toNanos() * oneOf(PACES)) : mean.toNanos();
    }

    private double oneOf(double[] values) {
        return values[random.nextInt(values.length)];
    }

    private FaultKind kind() {
        return pick(weights);
    }

    private FaultKind pick(Map<FaultKind, Integer> from) {
        int left = random.nextInt(
                from.values().stream().mapToInt(Integer::intValue).sum());
        for (Map.Entry<FaultKind, Integer> entry : from.entrySet()) {
            left -= entry.getValue();
            if (left < 0) {
                return entry.getKey();
            }
        }
        throw new IllegalStateException("no kind");
    }

    /** Draws the time until the next fault. Some faults follow each other closely, so that they overlap. */
    private long gap() {
        long mean = random.nextDouble() < burstShare ? everyNanos / 20 : everyNanos;
        return rounded(SimulatedTime.exponential(random, mean));
    }

    private Fault fault(FaultKind kind, long at) {
        long lasting = Math.min(5 * lastingNanos, SimulatedTime.exponential(random, lastingNanos));
        if (kind == FaultKind.LEAVE) {
            // During other faults, the removal can take seconds. It should often be complete before the node returns.
            lasting *= 3;
        }
        if (kind == FaultKind.DISK_STALL && random.nextInt(3) == 0) {
            lasting = random.nextLong(lengthNanos);
        }
        long untilEnd = rounded(Math.min(lasting, lengthNanos - at));
        if (kind == FaultKind.LATE_START) {
            return new Fault(Duration.ZERO, kind, some(1), Duration.ofNanos(at), 0);
        }
        return new Fault(
                Duration.ofNanos(at),
                kind,
                named(kind),
                kind.lasts() ? Duration.ofNanos(untilEnd) : Duration.ZERO,
                number(kind));
    }

    /**
     * Sometimes adds a rare case: a minority has never been up, the others have formed the group, and when the minority
     * starts, one of the others returns with an empty disk and the rest is down. Then no running replica knows the
     * decisions of the group.
     */
    private void replaceTheFounders(long at) {
        int minority = (nodes - 1) / 2;
        if (minority == 0 || options.downMax() < minority || random.nextInt(3) > 0) {
            return;
        }
        List<Integer> order = shuffled();
        Duration start = Duration.ofNanos(at);
        Duration before = Duration.ofNanos(rounded(at / 8));
        // No other node may be down at that time.
        Predicate<Fault> isInTheWay = fault -> fault.kind() == FaultKind.LATE_START
                || ((fault.kind().limit() == Limit.DOWN || fault.kind().isDamage())
                        && fault.end().compareTo(start.minus(before)) > 0);
        drawn.removeIf(isInTheWay);
        broken.removeIf(isInTheWay);
        Duration after = Duration.ofNanos(rounded(Math.min(lengthNanos - at, 8 * lastingNanos)));
        for (int i = 0; i < minority; i++) {
            add(new Fault(Duration.ZERO, FaultKind.LATE_START, List.of(order.get(i)), start, 0));
            Duration down = before.plus(after);
            add(new Fault(start.minus(before), FaultKind.CRASH, List.of(order.get(minority + i)), down, 0));
        }
        int wiped = order.get(2 * minority);
        add(new Fault(start.minus(before.dividedBy(2)), FaultKind.WIPED_DISK, List.of(wiped), after, 0));
    }

    /**
     * Lets further nodes leave with this one. When they return, some or all of the others often leave. So one request
     * changes several voters, or replaces all of them.
     */
    private void moveTheGroup(Fault leave) {
        List<Integer> order = shuffled();
        if (order.remove(/* element */ leave.nodes().getFirst())) {
            int along = random.nextInt(order.size());
            order.subList(0, along)
                    .forEach(node -> add(new Fault(leave.at(), FaultKind.LEAVE, List.of(node), leave.lasting(), 0)));
            long at = leave.end().toNanos() + PRECISION_NANOS;
            if (at < lengthNanos && random.nextInt(4) > 0) {
                Duration lasting = fault(FaultKind.LEAVE, at).lasting();
                int from = random.nextInt(4) > 0 ? along : random.nextInt(along, order.size());
                order.subList(from, order.size())
                        .forEach(node ->
                                add(new Fault(Duration.ofNanos(at), FaultKind.LEAVE, List.of(node), lasting, 0)));
            }
        }
    }

    private static long rounded(long nanos) {
        return Math.max(PRECISION_NANOS, nanos / PRECISION_NANOS * PRECISION_NANOS);
    }

    private List<Integer> named(FaultKind kind) {
        return switch (kind.where()) {
            case NONE -> List.of();
            case NODE -> some(1);
            case PAIR -> some(2);
            case LINKS -> some(Math.min(nodes, random.nextInt(3)));
            case SOME -> side(kind);
        };
    }

    private List<Integer> side(FaultKind kind) {
        return switch (kind) {
            case CHAIN -> some(random.nextInt(4) == 0 ? random.nextInt(1, nodes) + 1 : nodes);
            case QUORUM_LOSS, BRIDGE -> some(nodes / 2 + 1);
            case SWIZZLE -> some(random.nextInt(nodes) + 1);
            // From one node to all but one: minorities and majorities, with and without the leader.
            default -> some(random.nextInt(1, nodes));
        };
    }

    /** Draws this number of nodes. Sometimes the leader replaces one of them. */
    private List<Integer> some(int count) {
        List<Integer> some = new ArrayList<>(shuffled().subList(0, count));
        if (count > 0 && random.nextDouble() < leaderShare) {
            some.set(random.nextInt(count), Fault.LEADER);
        }
        return some;
    }

    private List<Integer> shuffled() {
        List<Integer> all = IntStream.rangeClosed(1, nodes).boxed().collect(Collectors.toCollection(ArrayList::new));
        for (int i = all.size() - 1; i > 0; i--) {
            Collections.swap(all, i, random.nextInt(i + 1));
        }
        return all;
    }

    /** Draws the number of a fault. Small numbers are more frequent than large ones. */
    private long number(FaultKind kind) {
        double share = random.nextDouble();
        if (kind.min() < 0) {
            long size = (long) (share * share * kind.max());
            return random.nextBoolean() ? size : -size;
        }
        if (isLogarithmic(kind)) {
            return (long) (kind.min() * StrictMath.pow((double) kind.max() / kind.min(), share));
        }
        boolean isChoice = kind == FaultKind.FRAME_DROP || kind == FaultKind.SWIZZLE || kind == FaultKind.ROT_ENTRY;
        return kind.min() + (long) ((isChoice ? share : share * share) * (kind.max() - kind.min() + 0.999));
    }

    /** Returns whether each order of magnitude should be equally likely. */
    private static boolean isLogarithmic(FaultKind kind) {
        return switch (kind) {
            case SLOW_APPLY, SLOW_SNAPSHOT, SLOW_RESTORE, NARROW_LINK -> true;
            default -> false;
        };
    }

    private void add(Fault fault) {
        drawn.add(fault);
        if (fault.kind().limit() != Limit.NONE) {
            broken.add(fault);
        }
    }

    private boolean fits(Limit limit, List<Integer> named) {
        return switch (limit) {
            case NONE -> true;
            case CUT -> count(Limit.CUT) < options.cutsMax();
            case DOWN, DAMAGE -> mayGoDown(named);
            case WIPE -> !isDown(named);
        };
    }

    private boolean mayGoDown(List<Integer> named) {
        return !isDown(named) && count(Limit.DOWN) + count(Limit.DAMAGE) < options.downMax();
    }

    private boolean isDown(List<Integer> named) {
        return broken.stream()
                .anyMatch(one -> one.kind().limit() != Limit.CUT && one.nodes().equals(named));
    }

    private long count(Limit limit) {
        return broken.stream().filter(one -> one.kind().limit() == limit).count();
    }
}
