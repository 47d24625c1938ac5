// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.races;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Receives the calls that {@link LibraryProbes} and {@link SimulatorProbes} insert. Code outside of a simulated process
 * is ignored. The state is static, so a JVM checks one run at a time.
 */
public final class Hooks {
    private static final String LOCK = "a lock";
    private static final String CONTENT = "a collection";
    private static final String UPDATED = "the fields of an updater";
    private static final Pattern CONCURRENT =
            Pattern.compile("java.util.(concurrent.*|Collections.(Synchronized|SetFromMap).*)");
    private static final ClassValue<Boolean> IS_CONCURRENT = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return CONCURRENT.matcher(type.getName()).matches() || Future.class.isAssignableFrom(type);
        }
    };

    private static final ScopedValue<@Nullable Actor> CURRENT = ScopedValue.newInstance();
    private static volatile Site[] sites = new Site[1024];
    private static int siteCount;
    private static volatile Detector detector = new Detector(new HashMap<>());

    private Hooks() {}

    static void reportTo(Detector next) {
        detector = next;
    }

    /** Returns the number by which the inserted code names this site. */
    static synchronized int register(Site site) {
        Site[] all = siteCount < sites.length ? sites : Arrays.copyOf(sites, 2 * siteCount);
        all[siteCount] = site;
        sites = all;
        return siteCount++;
    }

    /** Returns a task that runs the body as its actor. */
    public static Runnable entered(@Nullable Object process, @Nullable Object lane, Runnable body) {
        Actor outer = current();
        Actor actor = process == null ? null : actorOf(detector.memoryOf(process), lane, body, outer);
        return () -> {
            // A nested task runs on the thread of its caller, so a poller would enter the locks that the caller holds.
            if (actor != null && outer == null) {
                actor.memory.monitoring.beforeTask(Hooks::runAs);
            }
            runAs(actor, body);
        };
    }

    private static void runAs(@Nullable Actor actor, Runnable body) {
        ScopedValue.where(CURRENT, actor).run(body);
    }

    private static @Nullable Actor current() {
        return CURRENT.isBound() ? CURRENT.get() : null;
    }

    private static Actor actorOf(Memory memory, @Nullable Object lane, Runnable body, @Nullable Actor outer) {
        if (lane != null) {
            return memory.actor(lane, SimulatorProbes::nameOfLane);
        }
        if (SimulatorProbes.isOfTransport(body)) {
            return memory.actor(Actor.TRANSPORT, Object::toString);
        }
        return outer != null && outer.memory == memory ? outer : memory.actor(Actor.APPLICATION, Object::toString);
    }

    /** Returns a task that sees all that its submitter has done so far. */
    public static Runnable submitted(Runnable task) {
        Actor from = current();
        if (from == null) {
            return task;
        }
        VectorClock submission = new VectorClock();
        from.release(submission);
        return () -> {
            Actor to = current();
            if (to != null && to.memory == from.memory) {
                to.acquire(submission);
            }
            task.run();
        };
    }

    /** A replica has started. These readings are polled until its process ends, also after the replica is closed. */
    public static void started(Map<String, Runnable> readings) {
        Actor starter = current();
        if (starter == null) {
            throw new IllegalStateException(
                    "a replica has started outside of a simulated process, so nothing polls it");
        }
        starter.memory.monitoring.add(starter, readings);
    }

    /** A receiver has subscribed. The transport sees all that happened before. */
    public static void subscribed() {
        Actor from = current();
        if (from != null) {
            from.precede(from.memory.actor(Actor.TRANSPORT, Object::toString));
        }
    }

    /** A lane has ended. The actor that waited for it sees all that it did. */
    public static void closed(Object lane) {
        Actor closer = current();
        if (closer != null) {
            closer.memory.actor(lane, SimulatorProbes::nameOfLane).precede(closer);
        }
    }

    /** A plain field is read or written. */
    public static void field(@Nullable Object object, int site) {
        Actor actor = current();
        if (actor != null && object != null) {
            Site at = sites[site];
            detector.check(actor, actor.memory.variable(object, at.subject()), at);
        }
    }

    /** A volatile field is read or written. */
    public static void volatileField(@Nullable Object object, int site) {
        order(object, sites[site].subject(), site);
    }

    /** A call of an updater does not name its field, so all volatile fields of such an object count as one. */
    public static void updatedField(@Nullable Object object, int site) {
        order(object, UPDATED, site);
    }

    /** A monitor is entered or left. */
    public static void lock(@Nullable Object object, int site) {
        order(object, LOCK, site);
    }

    private static void order(@Nullable Object object, String subject, int site) {
        Actor actor = current();
        if (actor != null && object != null) {
            detector.order(actor, actor.memory.variable(object, subject), sites[site]);
        }
    }

    /** A method of a collection, a future or another concurrent object is called. */
    public static void container(@Nullable Object object, int site) {
        Actor actor = current();
        if (actor == null || object == null) {
            return;
        }
        Variable content = actor.memory.variable(object, CONTENT);
        if (!IS_CONCURRENT.get(object.getClass())) {
            detector.check(actor, content, sites[site]);
        } else {
            var _ = content.order(actor, sites[site]);
        }
    }

    /** A collection is stored in a field, which gives it its name. */
    public static void stored(@Nullable Object collection, String field, boolean isRacy) {
        Actor actor = current();
        if (actor != null && collection != null) {
            Variable content = actor.memory.variable(collection, CONTENT);
            content.name = field;
            content.isRacy = isRacy;
        }
    }
}
