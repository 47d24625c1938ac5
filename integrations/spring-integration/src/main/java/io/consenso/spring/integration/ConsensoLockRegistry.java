// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.integration;

import io.consenso.coordination.service.Coordination;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Objects;
import java.util.UUID;
import org.springframework.integration.support.locks.LockRegistry;

/**
 * Provides reentrant locks that all processes of a group share. It keeps nothing for a lock that no thread holds or waits
 * for, so there is nothing to expire.
 *
 * <p>Its locks are no {@code DistributedLock}s: they have no time to live, but last as long as the lease of the {@link
 * Coordination}.
 *
 * <p>Thread-safe. Use one registry in a process, because a lock is reentrant only within its registry.
 */
public final class ConsensoLockRegistry implements LockRegistry<ConsensoLock> {
    private static final int NAME_BYTES_MAX = 256;

    private final Coordination coordination;
    private final LocalLocks locals = new LocalLocks();

    /** Creates a registry on a client, which the caller closes. */
    public ConsensoLockRegistry(Coordination coordination) {
        this.coordination = Objects.requireNonNull(coordination, "coordination");
    }

    /**
     * Returns the lock for a key, without contacting the group. It excludes the holders of {@link Coordination#lock} with
     * the text of the key as the name. A key of more than 256 bytes in UTF-8 is replaced by its hash.
     *
     * @throws IllegalArgumentException unless the key is text, a number, a {@link UUID} or an enum constant. The text of
     *     other objects may differ between processes
     */
    @Override
    public ConsensoLock obtain(Object lockKey) {
        String name = shortened(text(Objects.requireNonNull(lockKey, "lockKey")));
        return new ConsensoLock(name, coordination.lock(name), locals);
    }

    private static String text(Object key) {
        if (key instanceof Enum<?> constant) {
            return constant.name();
        }
        if (key instanceof CharSequence || key instanceof Number || key instanceof UUID) {
            return key.toString();
        }
        throw new IllegalArgumentException(
                "the key of a lock must be text, a number, a UUID or an enum constant, not a "
                        + key.getClass().getName());
    }

    private static String shortened(String name) {
        byte[] bytes = name.getBytes(StandardCharsets.UTF_8);
        if (bytes.length <= NAME_BYTES_MAX) {
            return name;
        }
        try {
            return "sha256:"
                    + HexFormat.of()
                            .formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    /**
     * Returns whether a thread holds or waits for a lock. To close the {@link Coordination} releases all locks, also while
     * their threads still work.
     */
    public boolean isInUse() {
        return locksInUse() > 0;
    }

    int locksInUse() {
        return locals.size();
    }
}
