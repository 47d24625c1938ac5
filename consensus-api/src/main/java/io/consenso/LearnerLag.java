// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso;

import java.time.Duration;

/**
 * How far a learner, such as a stand-by, is behind the leader. A learner reports its progress twice a second, so the
 * values can be too high by that time plus a round trip.
 *
 * @param id the learner
 * @param entries the number of committed entries that the learner is not known to have applied
 * @param age how long the oldest of them has waited, at most since the election of the leader; zero if there is none
 */
public record LearnerLag(PeerId id, long entries, Duration age) {}
