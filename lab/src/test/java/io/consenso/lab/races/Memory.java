// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.races;

import java.util.IdentityHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The actors and the variables of one simulated process. */
final class Memory {
    final Monitoring monitoring = new Monitoring();

    private final IdentityHashMap<Object, Actor> actors = new IdentityHashMap<>();

    /** The first variable of each object. The others follow through {@link Variable#next}. */
    private final IdentityHashMap<Object, Variable> variables = new IdentityHashMap<>();

    // A method mostly uses several fields of the same object, so the last look-up is kept.
    private @Nullable Object lastObject;
    private @Nullable Variable lastVariables;

    /** Returns the actor of a lane, or that of one of the names in {@link Actor}. */
    Actor actor(Object key, Function<Object, String> name) {
        Actor actor = actors.get(key);
        if (actor == null) {
            actor = new Actor(this, actors.size(), name.apply(key));
            actors.put(key, actor);
        }
        return actor;
    }

    /** Returns the variable with this interned name in this object. */
    @SuppressWarnings("ReferenceEquality") // this runs for every use of a field
    Variable variable(Object object, String subject) {
        if (lastObject != object) {
            lastObject = object;
            lastVariables = variables.get(object);
        }
        for (Variable each = lastVariables; each != null; each = each.next) {
            if (each.subject == subject) {
                return each;
            }
        }
        Variable added = new Variable(subject, lastVariables);
        variables.put(object, added);
        lastVariables = added;
        return added;
    }
}
