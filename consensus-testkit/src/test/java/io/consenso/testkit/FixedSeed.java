// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit;

import io.consenso.testkit.trial.Seeds;
import net.jqwik.api.lifecycle.AroundPropertyHook;
import net.jqwik.api.lifecycle.PropagationMode;
import net.jqwik.api.lifecycle.PropertyExecutionResult;
import net.jqwik.api.lifecycle.PropertyExecutor;
import net.jqwik.api.lifecycle.PropertyLifecycleContext;

/**
 * Gives each jqwik property without a seed the seed {@code consenso.seed} (default 1); jqwik has no setting for this. A
 * property that states its tries runs a {@linkplain Seeds#share share} of them.
 *
 * <p>jqwik finds this hook as a service in every module that has the tests of the testkit on its class path. The
 * properties of the testkit itself name the hook, because they run in a named module.
 */
@SuppressWarnings("exports") // only jqwik calls it
public final class FixedSeed implements AroundPropertyHook {
    /** For jqwik. */
    public FixedSeed() {}

    @Override
    public PropertyExecutionResult aroundProperty(PropertyLifecycleContext context, PropertyExecutor property) {
        if (context.attributes().seed().isEmpty()) {
            context.attributes().setSeed(System.getProperty("consenso.seed", "1"));
        }
        context.attributes().tries().ifPresent(tries -> context.attributes().setTries(Seeds.share(tries)));
        return property.execute();
    }

    @Override
    public PropagationMode propagateTo() {
        return PropagationMode.ALL_DESCENDANTS;
    }
}
