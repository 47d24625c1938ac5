// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.engine;

import io.consenso.Bytes;
import io.consenso.engine.EngineFactory;
import java.util.Map;
import java.util.function.Function;
import java.util.function.LongFunction;

/**
 * Describes an engine to the scripts.
 *
 * @param factory creates the engines with the options that a script names after {@code replicas}, such as {@code
 *     windowBytes=100}; throws {@link IllegalArgumentException} for an unknown option
 * @param hardState returns the hard state of a replica in this epoch that has promised nothing in it
 * @param epochs how scripts write an epoch, in the output and in {@code having} and {@code expect}
 * @param protocol the invariants of the protocol, besides those of every engine
 * @param <M> the engine's messages
 */
public record ScriptEngine<M>(
        Function<Map<String, String>, EngineFactory<M>> factory,
        LongFunction<Bytes> hardState,
        ScriptEpochs epochs,
        ProtocolInvariants<M> protocol) {
    /** Describes an engine whose epochs are plain numbers. */
    public ScriptEngine(
            Function<Map<String, String>, EngineFactory<M>> factory,
            LongFunction<Bytes> hardState,
            ProtocolInvariants<M> protocol) {
        this(factory, hardState, ScriptEpochs.NUMBERS, protocol);
    }
}
