// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.explore;

import io.consenso.lab.explore.check.Violation;
import io.consenso.lab.explore.fault.Condition;
import io.consenso.lab.explore.fault.Fault;
import io.consenso.lab.explore.fault.Nodes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A case that breaks a promise. */
record Failure(Case failed, Violation violation) {
    /** Returns a failure of the same promise from which no fault can be left out, or hit fewer replicas. */
    Failure reduced() {
        for (List<Fault> simpler : simpler(failed.faults())) {
            Case next = failed.with(simpler);
            Optional<Violation> found =
                    Run.of(next).violation().filter(again -> again.promise() == violation.promise());
            if (found.isPresent()) {
                return new Failure(next, found.get()).reduced();
            }
        }
        return this;
    }

    private static List<List<Fault>> simpler(List<Fault> faults) {
        List<List<Fault>> fewer = new ArrayList<>();
        List<List<Fault>> smaller = new ArrayList<>();
        for (Fault fault : faults) {
            List<Fault> others = new ArrayList<>(faults);
            others.remove(fault);
            fewer.add(others);
            Condition condition = fault.condition();
            if (!condition.kind().isOfLinks() && condition.nodes().size() > 1) {
                for (Nodes spared : condition.nodes().each()) {
                    Condition less =
                            Condition.of(condition.kind(), condition.nodes().without(spared));
                    smaller.add(Stream.concat(others.stream(), Stream.of(new Fault(less, fault.from(), fault.until())))
                            .toList());
                }
            }
        }
        fewer.addAll(smaller);
        return fewer;
    }

    @Override
    public String toString() {
        return violation + System.lineSeparator() + "  " + failed;
    }
}
