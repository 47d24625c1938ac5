// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.engine;

import io.consenso.engine.EngineFactory;
import java.time.Duration;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * Describes an engine to the contract suites. An implementation needs a constructor without arguments.
 *
 * @param <M> the engine's messages
 */
public interface TestedEngine<M> {
    /** Returns the factory for most tests. */
    EngineFactory<M> factory();

    /** Returns the factory for a random schedule. Its options may depend on the generator, its timeout is the same. */
    default EngineFactory<M> factory(SplittableRandom random) {
        return factory();
    }

    /** Returns the factory for a trial with these limits. */
    EngineFactory<M> factory(EngineLimits limits);

    /** Returns a factory with other settings, which a group with this number of voters must refuse. Default: none. */
    default Optional<EngineFactory<M>> withOtherSettings(int voters) {
        return Optional.empty();
    }

    /** Returns the approximate election timeout of {@link #factory()}. */
    Duration timeout();

    /** Returns the invariants of the protocol. */
    default ProtocolInvariants<M> protocol() {
        return ProtocolInvariants.none();
    }
}
