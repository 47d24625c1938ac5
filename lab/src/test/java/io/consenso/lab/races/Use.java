// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.races;

/** A read or a write of a variable by an actor, at a time of that actor. */
record Use(Actor actor, int time, Site site) {
    boolean isInPresentOf(Actor other) {
        return actor == other && time == other.time();
    }

    @Override
    public String toString() {
        return (site.writes() ? "written" : "read") + " at " + site.place() + " by " + actor.name;
    }
}
