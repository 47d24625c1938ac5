// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli.internal;

import io.consenso.GroupIdentity;
import io.consenso.runtime.internal.history.store.Archive;
import io.consenso.runtime.internal.history.store.LogPoint;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Plans a take-over. It is a recovery of each group, unless the archive has more than the most recent copy. */
public final class TakeOverPlan {
    private TakeOverPlan() {}

    /** Throws {@link IllegalStateException} if there is no copy at all. */
    public static List<RecoveryPlan> ofAll(List<SurvivingCopy> copies, Optional<Archive> archive) throws IOException {
        if (copies.isEmpty()) {
            throw new IllegalStateException("the nodes have no copy. Nothing has changed. Check --data and --group");
        }
        Map<String, List<SurvivingCopy>> byGroup =
                copies.stream().collect(Collectors.groupingBy(SurvivingCopy::group, TreeMap::new, Collectors.toList()));
        List<RecoveryPlan> plans = new ArrayList<>();
        for (Map.Entry<String, List<SurvivingCopy>> group : byGroup.entrySet()) {
            RecoveryPlan plan = RecoveryPlan.of(group.getKey(), group.getValue());
            Optional<SurvivingCopy> chosen = group.getValue().stream()
                    .filter(copy -> copy.node().equals(plan.recoveredOn()))
                    .findFirst();
            plans.add(chosen.isPresent() && archive.isPresent() ? checked(plan, chosen.get(), archive.get()) : plan);
        }
        return plans;
    }

    private static RecoveryPlan checked(RecoveryPlan plan, SurvivingCopy chosen, Archive archive) throws IOException {
        long historyId = chosen.histories().stream().reduce(0L, (earlier, later) -> later);
        LogPoint end = archive.history(plan.group(), new GroupIdentity(chosen.groupId(), historyId))
                .end();
        if (end.index() == 0) {
            return RecoveryPlan.refused(plan.group(), "the archive has nothing of it. Correct or leave out --archive");
        } else if (end.index() > chosen.log().index()) {
            return RecoveryPlan.refused(
                    plan.group(),
                    "the archive reaches " + end + ", but the most recent copy only entry "
                            + chosen.log().index() + ". Use 'consenso restore --take-over', which loses less."
                            + " To give those entries up, leave out --archive");
        }
        return plan;
    }
}
