// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.apply;

import io.consenso.DiskState;
import io.consenso.EffectSource;
import io.consenso.ReplicatedState;
import io.consenso.ViewableState;
import io.consenso.runtime.internal.digest.RunningDigest;
import io.consenso.runtime.internal.feed.Feed;
import io.consenso.runtime.internal.node.ReplicaContext;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a replica that exist only if its state machine asks for them.
 *
 * @param effects null unless the state is an {@link EffectSource}
 * @param views empty unless it is a {@link ViewableState}
 * @param isAny whether it has one of these features or is a {@link DiskState}
 */
record StateFeatures(@Nullable CommandEffects effects, Optional<Views> views, boolean isAny) {
    /** Attaches the effects to the state. */
    static StateFeatures of(ReplicaContext context, ReplicationStyle replication, RunningDigest digest) {
        ReplicatedState state = replication.state();
        Optional<CommandEffects> effects = state.feature(EffectSource.class).map(source -> {
            CommandEffects created = new CommandEffects(replication.style(), new Feed(context), digest);
            try {
                source.attach(created);
            } catch (Throwable t) {
                created.feed().close();
                throw t;
            }
            return created;
        });
        Optional<Views> views = state.feature(ViewableState.class).map(viewable -> new Views(context.name(), viewable));
        boolean isAny = effects.isPresent()
                || views.isPresent()
                || state.feature(DiskState.class).isPresent();
        return new StateFeatures(effects.orElse(null), views, isAny);
    }

    Optional<Feed> feed() {
        return effects == null ? Optional.empty() : Optional.of(effects.feed());
    }

    /** Call it before the state changes. */
    void outdateViews() {
        if (views.isPresent()) {
            views.get().outdate();
        }
    }

    /** Runs the task when no view is open: now, or on the thread that releases the last one. */
    void afterLastView(Runnable task) {
        views.ifPresentOrElse(open -> open.afterLast(task), task);
    }

    /** Lets subscribers have the events up to this entry. */
    void publish(long index) {
        if (effects != null) {
            effects.feed().publish(index);
        }
    }
}
