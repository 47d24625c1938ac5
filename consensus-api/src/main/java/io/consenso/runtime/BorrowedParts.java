// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime;

import static io.consenso.runtime.ReplicaSettings.required;

import io.consenso.PeerId;
import io.consenso.runtime.internal.node.AddressBook;
import io.consenso.runtime.internal.node.LogLane;
import io.consenso.runtime.internal.node.NodeResources;
import io.consenso.spi.Host;
import io.consenso.spi.MemoryBudget;
import io.consenso.spi.Storage;
import io.consenso.spi.Transport;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Starts a replica for the deprecated {@code Replica.builder()}, on a node of its own. The transport and the storage
 * remain the caller's.
 */
final class BorrowedParts {
    /**
     * A storage takes one write at a time, so all its replicas share one lane, and one budget. The references are weak, because the
     * replicas of a simulated process that crashes are never closed. Guards itself and the groups of each value.
     */
    private static final Map<Storage, WeakReference<Users>> USERS = new WeakHashMap<>();

    /** The replicas of a transport share its addresses. Guards itself. */
    private static final Map<Transport, WeakReference<AddressBook>> BOOKS = new WeakHashMap<>();

    @Nullable
    PeerId self;

    @Nullable
    Transport transport;

    @Nullable
    Storage storage;

    Host host = Host.system();

    private record Users(
            Host host, LogLane log, MemoryBudget budget, Set<String> groups, Map<String, Replica> started) {}

    interface Start {
        Replica on(Node node) throws IOException;
    }

    Replica start(String group, Start start) throws IOException {
        PeerId peer = required(self, "self");
        Transport carrier = required(transport, "transport");
        Storage store = required(storage, "storage");
        Loan loan = new Loan(join(store, group), group);
        try {
            Replica replica = start.on(Node.borrowing(
                    new NodeResources(
                            addresses(peer, carrier),
                            store,
                            host,
                            loan.users.log(),
                            loan.users.budget(),
                            OptionalLong.empty()),
                    loan::end));
            loan.users.started().put(group, replica);
            return replica;
        } catch (Throwable t) {
            loan.end();
            throw t;
        }
    }

    private static AddressBook addresses(PeerId peer, Transport carrier) {
        synchronized (BOOKS) {
            WeakReference<AddressBook> known = BOOKS.get(carrier);
            AddressBook book = known == null ? null : known.get();
            if (book == null || !book.self().equals(peer)) {
                book = new AddressBook(peer, carrier);
                BOOKS.put(carrier, new WeakReference<>(book));
            }
            return book;
        }
    }

    @SuppressWarnings("ReferenceEquality") // another host is another simulated process
    private Users join(Storage store, String group) {
        synchronized (USERS) {
            WeakReference<Users> known = USERS.get(store);
            Users users = known == null ? null : known.get();
            if (users == null || users.host() != host || users.groups().isEmpty()) {
                MemoryBudget budget = MemoryBudget.of(MemoryBudget.defaultBytes());
                users = new Users(host, new LogLane(store, host), budget, new HashSet<>(), new ConcurrentHashMap<>());
                USERS.put(store, new WeakReference<>(users));
                Map<String, Replica> started = users.started();
                store.onSnapshotNeeded(
                        name -> Optional.ofNullable(started.get(name)).ifPresent(Replica::snapshotNeeded));
                store.onCompactionAdvised(advice -> Optional.ofNullable(started.get(advice.group()))
                        .ifPresent(replica -> replica.compactionAdvised(advice)));
            }
            if (!users.groups().add(group)) {
                throw new IllegalStateException("the replica of group '" + group + "' is not closed");
            }
            return users;
        }
    }

    /** The use of a storage by one replica. */
    private static final class Loan {
        private final Users users;
        private final String group;
        private boolean hasEnded;

        Loan(Users users, String group) {
            this.users = users;
            this.group = group;
        }

        /** The last user closes the lane. Calling it again has no effect. */
        void end() {
            boolean isLast;
            synchronized (USERS) {
                if (!hasEnded) {
                    users.started().remove(group);
                }
                isLast = !hasEnded
                        && users.groups().remove(group)
                        && users.groups().isEmpty();
                hasEnded = true;
            }
            if (isLast) {
                users.log().close();
            }
        }
    }
}
