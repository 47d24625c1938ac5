// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.version;

import io.consenso.Version;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;

/**
 * Limits the version of some groups on a node, in place of their option {@code autoRaiseVersion}. Such a group rises to the
 * limit when its members support that. Only the operator can raise it further, and only without an obstacle. Thread-safe.
 */
public final class VersionCeiling {
    private final Predicate<String> groups;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private final AtomicReference<Version> limit = new AtomicReference<>(Version.FIRST);
    private final AtomicReference<Version> logged = new AtomicReference<>(Version.FIRST);
    private volatile Optional<String> obstacle = Optional.empty();

    public VersionCeiling(Predicate<String> groups) {
        this.groups = groups;
    }

    public boolean covers(String group) {
        return groups.test(group);
    }

    public Version limit() {
        return limit.get();
    }

    /** Raises the limit, which never sinks, and calls the listeners if it has changed. */
    public void raise(Version allowed) {
        if (!limit.getAndAccumulate(allowed, Version::union).includes(allowed)) {
            listeners.forEach(Runnable::run);
        }
    }

    /** Returns why the operator may not raise the version now. */
    public Optional<String> obstacle() {
        return obstacle;
    }

    public void setObstacle(Optional<String> reason) {
        obstacle = reason;
    }

    /** Returns the highest version that a replica of these groups has applied in this process. */
    public Version logged() {
        return logged.get();
    }

    public void onLogged(Version version) {
        if (!logged().includes(version)) {
            logged.accumulateAndGet(version, Version::union);
        }
    }

    public void addListener(Runnable listener) {
        listeners.add(listener);
    }

    public void removeListener(Runnable listener) {
        listeners.remove(listener);
    }
}
