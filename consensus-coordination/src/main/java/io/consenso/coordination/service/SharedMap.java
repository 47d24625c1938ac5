// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.service;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.ForeignText;
import io.consenso.coordination.service.internal.state.CountersAndMaps;
import io.consenso.coordination.service.internal.state.Limits;
import io.consenso.coordination.service.proto.ChangeEntry;
import io.consenso.coordination.service.proto.CoordinationCommand;
import io.consenso.coordination.service.proto.CoordinationQuery;
import io.consenso.coordination.service.proto.CoordinationReply;
import io.consenso.coordination.service.proto.EntryQuery;
import io.consenso.coordination.service.proto.EntryReply;
import io.consenso.coordination.service.proto.EntryState;
import io.consenso.coordination.service.proto.KeysQuery;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * A small linearizable map, for example for settings. Each write gives the entry a new, larger version. A key has at
 * most 256 bytes in UTF-8, a value 65,536 bytes, and a map 100,000 entries; larger ones are refused with {@link
 * CoordinationException.Refused}. The map is kept in memory and does not depend on a lease. An operation takes at most
 * the {@code requestTimeout} of the replica.
 */
public final class SharedMap {
    /** The largest number of keys that one call of {@link #keys} returns. */
    public static final int KEYS_MAX = Limits.KEYS_MAX;

    private final CoordinationClient client;
    private final String name;

    SharedMap(CoordinationClient client, String name) {
        this.client = client;
        this.name = name;
    }

    /** Returns the current entry, or empty if there is none. */
    public CompletableFuture<Optional<VersionedValue>> get(String key) {
        CoordinationQuery query = CoordinationQuery.newBuilder()
                .setEntry(EntryQuery.newBuilder().setMap(name).setKey(key))
                .build();
        return client.query(query, reply -> entry(reply.getEntry()));
    }

    /** Returns the number of keys, like {@code count("")}. */
    public CompletableFuture<Integer> count() {
        return count("");
    }

    /** Returns the number of keys with this prefix. */
    public CompletableFuture<Integer> count(String prefix) {
        return queryKeys(CoordinationQuery.newBuilder().setKeyCount(keysOf(prefix)), CoordinationReply::getKeyCount);
    }

    /**
     * Returns the first keys with this prefix, in the order of {@link String#compareTo}; {@code ""} matches all keys. If
     * the list has {@code limit} keys, there may be more: continue with {@link #keysAfter}.
     *
     * @throws IllegalArgumentException if the limit is not between 1 and {@link #KEYS_MAX}
     */
    public CompletableFuture<List<String>> keys(String prefix, int limit) {
        return page(keysOf(prefix), limit);
    }

    /**
     * Returns the next keys like {@link #keys}: those that are larger than {@code after}, which need not exist. Each page
     * is linearizable on its own. Together, the pages contain each key at most once, and every key that existed all the
     * time.
     */
    public CompletableFuture<List<String>> keysAfter(String prefix, String after, int limit) {
        return page(keysOf(prefix).setAfter(after), limit);
    }

    private KeysQuery.Builder keysOf(String prefix) {
        return KeysQuery.newBuilder().setMap(name).setPrefix(prefix);
    }

    private CompletableFuture<List<String>> page(KeysQuery.Builder keys, int limit) {
        if (limit < 1 || limit > KEYS_MAX) {
            throw new IllegalArgumentException(
                    "the limit must be between 1 and " + KEYS_MAX + ", not " + limit + "; keysAfter returns more keys");
        }
        return queryKeys(
                CoordinationQuery.newBuilder().setKeys(keys.setLimit(limit)),
                reply -> List.copyOf(reply.getKeys().getKeysList()));
    }

    private <T> CompletableFuture<T> queryKeys(
            CoordinationQuery.Builder query, Function<CoordinationReply, T> convert) {
        return client.query(query.build(), reply -> {
            if (!reply.hasKeys() && !reply.hasKeyCount()) {
                throw new ConsensusException.NotSupported("cannot list or count the keys of " + ForeignText.quoted(name)
                        + ": the member that answered is too old; upgrade all members to 0.8 or newer");
            }
            return convert.apply(reply);
        });
    }

    /** Writes the entry and returns its new version. */
    public CompletableFuture<Long> put(String key, Bytes value) {
        return change(entryOf(key).setValue(CountersAndMaps.toByteString(value)), EntryReply::getVersion);
    }

    /** Removes the entry and returns it. */
    public CompletableFuture<Optional<VersionedValue>> remove(String key) {
        return change(entryOf(key), SharedMap::entry);
    }

    /**
     * Writes the entry if it has this version; 0 means that there is no entry. Returns the new version, or empty if the
     * version was different.
     */
    public CompletableFuture<Optional<Long>> compareAndSet(String key, long version, Bytes value) {
        return change(
                entryOf(key).setValue(CountersAndMaps.toByteString(value)).setExpectedVersion(version),
                reply -> reply.getChanged() ? Optional.of(reply.getVersion()) : Optional.empty());
    }

    /** Removes the entry if it has this version. Returns whether it had. */
    public CompletableFuture<Boolean> removeIf(String key, long version) {
        return change(entryOf(key).setExpectedVersion(version), EntryReply::getChanged);
    }

    /** Reports the changes of this key when this replica applies them. Close the returned object to stop. */
    public AutoCloseable watch(String key, MapWatcher watcher) {
        String stored = Coordination.stored(key);
        return watch(stored, stored::equals, watcher);
    }

    /** Reports the changes of all keys with this prefix; {@code ""} matches all keys. */
    public AutoCloseable watchPrefix(String prefix, MapWatcher watcher) {
        return watch(prefix, key -> key.startsWith(prefix), watcher);
    }

    private AutoCloseable watch(String prefix, Predicate<String> keys, MapWatcher watcher) {
        WatcherCalls calls = new WatcherCalls(name, watcher, client.callbacks());
        Runnable remove = client.watchers().map(name, prefix, keys, calls);
        return () -> {
            calls.close();
            remove.run();
        };
    }

    private ChangeEntry.Builder entryOf(String key) {
        return ChangeEntry.newBuilder().setMap(name).setKey(key);
    }

    private <T> CompletableFuture<T> change(ChangeEntry.Builder change, Function<EntryReply, T> convert) {
        return client.propose(
                CoordinationCommand.newBuilder().setChangeEntry(change),
                reply -> convert.apply(Refusals.accepted(reply).getEntry()));
    }

    private static Optional<VersionedValue> entry(EntryReply reply) {
        if (!reply.hasEntry()) {
            return Optional.empty();
        }
        EntryState entry = reply.getEntry();
        return Optional.of(new VersionedValue(CountersAndMaps.bytes(entry.getValue()), entry.getVersion()));
    }
}
