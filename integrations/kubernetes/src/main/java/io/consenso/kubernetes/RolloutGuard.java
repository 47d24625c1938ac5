// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.kubernetes;

import io.consenso.ForeignText;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * The {@code preStop} hook of the chart. It keeps a pod that a rollout replaces running while the majority needs it. The
 * grace period of the pod bounds the wait. Any two pods may share a partition, so with partitions it waits for all others.
 *
 * <p>With {@code podManagementPolicy: Parallel}, the controller deletes the highest outdated pod without a look at the
 * lower ones, and without asking the disruption budget.
 */
final class RolloutGuard {
    /** Longer than an election, and than the stop of a pod that does not wait. */
    static final long SETTLE_NANOS = Duration.ofSeconds(60).toNanos();

    private static final long INTERVAL_MILLIS = 1_000;

    private final int ordinal;
    private final boolean hasPartitions;
    private boolean isHolding;

    /** When this pod was last the only one that could keep the majority. At first, when the hook began. */
    private long neededAtNanos;

    RolloutGuard(int ordinal, boolean hasPartitions, long nowNanos) {
        this.ordinal = ordinal;
        this.hasPartitions = hasPartitions;
        neededAtNanos = nowNanos;
    }

    /** Returns when the pod may stop. The arguments are its name, and {@code --partitions} if it has some. */
    public static void main(String[] args) throws IOException, InterruptedException {
        int hyphen = args[0].lastIndexOf('-');
        String name = args[0].substring(0, hyphen);
        int ordinal = Integer.parseInt(args[0].substring(hyphen + 1));
        RolloutGuard guard = new RolloutGuard(ordinal, List.of(args).contains("--partitions"), System.nanoTime());
        ServiceAccount account = new ServiceAccount(StatefulSetMembers.SERVICE_ACCOUNT);
        String namespace = account.namespace();
        ApiClient api = new ApiClient(
                StatefulSetMembers.apiServer(System.getenv()),
                account,
                StatefulSetMembers.TIMEOUT,
                new Backoff(System::nanoTime));
        String printed = "";
        while (true) {
            Optional<String> reason;
            try {
                reason = guard.reasonToWait(Rollout.read(api::get, namespace, name), System.nanoTime());
            } catch (IOException e) {
                reason = guard.reasonToWait(e, System.nanoTime());
            }
            if (reason.isEmpty()) {
                return;
            } else if (!reason.get().equals(printed)) {
                printed = reason.get();
                System.out.println(args[0] + " delays its stop: " + printed);
            }
            Thread.sleep(INTERVAL_MILLIS);
        }
    }

    /** Returns empty if the pod may stop. */
    Optional<String> reasonToWait(Rollout rollout, long nowNanos) {
        List<Rollout.Pod> pods = rollout.pods();
        if (ordinal >= pods.size()) {
            return Optional.empty();
        }
        List<Integer> missing = IntStream.range(0, pods.size())
                .filter(i ->
                        i != ordinal && (!pods.get(i).isReady() || pods.get(i).isTerminating()))
                .boxed()
                .toList();
        int majority = pods.size() / 2 + 1;
        int staying = pods.size() - 1 - missing.size();
        if (missing.isEmpty() || (!hasPartitions && staying >= majority)) {
            return Optional.empty();
        }
        // One partition without a majority makes this pod unready, although its other partitions may need it.
        boolean isNeeded = hasPartitions ? staying > 0 : pods.get(ordinal).isReady() && staying == majority - 1;
        // A rollback makes the revision current again, but cannot undo the deletion. So only the first look counts.
        if (!isHolding && (!isNeeded || pods.get(ordinal).revision().equals(rollout.revision()))) {
            return Optional.empty();
        }
        // Pods that wait here for each other go from the highest ordinal down.
        boolean isNext = isNeeded
                && missing.stream().anyMatch(i -> i < ordinal && pods.get(i).isReady());
        if (!isHolding || (isNeeded && !isNext)) {
            neededAtNanos = nowNanos;
        }
        isHolding = true;
        return nowNanos - neededAtNanos < SETTLE_NANOS ? Optional.of(reason(missing)) : Optional.empty();
    }

    private String reason(List<Integer> missing) {
        return hasPartitions
                ? "partitions may need it until the pods with the ordinals " + missing + " are ready"
                : "the majority needs it until a pod with one of the ordinals " + missing + " is ready";
    }

    /** Returns empty if the pod may stop although the state is unknown. */
    Optional<String> reasonToWait(IOException failure, long nowNanos) {
        return isHolding || nowNanos - neededAtNanos < SETTLE_NANOS
                ? Optional.of(ForeignText.reason(failure))
                : Optional.empty();
    }
}
