// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.kubernetes;

import io.consenso.ForeignText;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * The {@code preStop} hook of the chart. It keeps a pod that a rollout replaces running while the majority needs it. The
 * grace period of the pod bounds the wait. Any two pods may share a partition, so with partitions it waits for all others.
 *
 * <p>With {@code podManagementPolicy: Parallel}, the controller deletes the highest outdated pod without a look at the
 * lower ones, and without asking the disruption budget. So before an upgrade, a job of the chart waits here until the
 * rollout would delete no such pod.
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

    /**
     * Returns when a pod may stop, or when a rollout may begin. The arguments are the name of the pod, or {@code --await}
     * and the name of the StatefulSet. With partitions, {@code --partitions} follows.
     */
    public static void main(String[] args) throws IOException, InterruptedException {
        boolean hasPartitions = List.of(args).contains("--partitions");
        if (args[0].equals("--await")) {
            await(
                    args[1],
                    "the upgrade waits: ",
                    rollout -> reasonNotToBegin(rollout, hasPartitions),
                    failure -> Optional.of(ForeignText.reason(failure)));
            return;
        }
        int hyphen = args[0].lastIndexOf('-');
        int ordinal = Integer.parseInt(args[0].substring(hyphen + 1));
        RolloutGuard guard = new RolloutGuard(ordinal, hasPartitions, System.nanoTime());
        await(
                args[0].substring(0, hyphen),
                args[0] + " delays its stop: ",
                rollout -> guard.reasonToWait(rollout, System.nanoTime()),
                failure -> guard.reasonToWait(failure, System.nanoTime()));
    }

    private static void await(
            String name,
            String prefix,
            Function<Rollout, Optional<String>> onState,
            Function<IOException, Optional<String>> onFailure)
            throws IOException, InterruptedException {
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
                reason = onState.apply(Rollout.read(api::get, namespace, name));
            } catch (IOException e) {
                reason = onFailure.apply(e);
            }
            if (reason.isEmpty()) {
                return;
            } else if (!reason.get().equals(printed)) {
                printed = reason.get();
                System.out.println(prefix + printed);
            }
            Thread.sleep(INTERVAL_MILLIS);
        }
    }

    /** Returns empty if a rollout may begin. It waits by itself for the pods above the one that it replaces. */
    static Optional<String> reasonNotToBegin(Rollout rollout, boolean hasPartitions) {
        List<Rollout.Pod> pods = rollout.pods();
        List<Integer> missing = missing(pods).boxed().toList();
        int staying = pods.size() - missing.size();
        boolean isExposed = !missing.isEmpty() && missing.getFirst() < staying;
        return isExposed && (hasPartitions || staying == pods.size() / 2 + 1)
                ? Optional.of("the group can spare no pod while those with the ordinals " + missing + " are not ready")
                : Optional.empty();
    }

    private static IntStream missing(List<Rollout.Pod> pods) {
        return IntStream.range(0, pods.size())
                .filter(i -> !pods.get(i).isReady() || pods.get(i).isTerminating());
    }

    /** Returns empty if the pod may stop. */
    Optional<String> reasonToWait(Rollout rollout, long nowNanos) {
        List<Rollout.Pod> pods = rollout.pods();
        if (ordinal >= pods.size()) {
            return Optional.empty();
        }
        List<Integer> missing = missing(pods).filter(i -> i != ordinal).boxed().toList();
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
