// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The runtime that runs the engine of any protocol. Applications start a {@link io.consenso.runtime.Node} in each
 * process and create a {@link io.consenso.runtime.Replica} for each group.
 *
 * <p>The threads of Consenso serve many groups in turn, but each call of your code finds the same conditions:
 *
 * <ul>
 *   <li>The context class loader is that of the thread that started the replica, opened the client or bound the
 *       transport.
 *   <li>The interrupt flag is clear. A flag or a class loader that one call leaves behind does not reach the next call,
 *       except among the callbacks of one future.
 *   <li>The thread is a daemon with normal priority. It inherits no thread group, thread locals or access control
 *       context.
 * </ul>
 *
 * <p>Some code runs on your own thread instead. The start of a replica calls {@code restore} and {@code versionRaised}
 * there. A callback runs there if you add it to a completed future, and can run there while you wait for that future.
 *
 * <p>An interrupt ends {@code Node.start}, which then throws an {@code IOException} and leaves nothing open. Starting a
 * replica, {@code close} and {@code removeGroup} finish their work and keep the flag set.
 *
 * <p>Threads of Consenso submit the requests of virtual threads, and make rare calls such as {@code start} and
 * {@code close} in their place. So {@code restore} does not see the thread locals of a virtual thread, and
 * {@code Overloaded} can arrive a moment after the call has returned.
 *
 * <p>When the last node, client and transport are closed, the threads of Consenso end within a second. No timer, mapped
 * file or reference to your classes remains. These things stay longer, which matters if you want to unload your
 * classes:
 *
 * <ul>
 *   <li>The native library of RocksDB, with its background threads: until the JVM unloads it, at the earliest with the
 *       class loader of {@code rocksdbjni}.
 *   <li>The JDK's {@code process reaper}, with the class loader of the first caller of RocksDB: one minute.
 *   <li>Netty's {@code globalEventExecutor} thread: one second.
 *   <li>Netty's objects in each thread that has called it, with Netty's class loader: as long as that thread.
 *   <li>If only Netty is in a shared class loader, the classes that used it first: as long as Netty's class loader.
 *   <li>If you use your own copy of Netty before Consenso does, its listener for the JDK Flight Recorder,
 *       with Netty's class loader: until a recording begins. {@code -Dio.netty.jfr.enabled=false} prevents that.
 *   <li>The last record classes whose {@code equals}, {@code hashCode} or {@code toString} was linked: until that
 *       happens for others, or on JDK 25 until memory is scarce.
 * </ul>
 *
 * <h2>Queues and delays</h2>
 *
 * <p>{@code pendingMax} applies to each queue of a replica separately. For this process, it limits the number and the
 * bytes of its commands, and the number of its queries; further ones fail with {@code Overloaded}. It also limits the
 * queries of remote clients, and the bytes of the commands that a leader has received from members or from clients.
 * Past these limits, the senders repeat their requests.
 *
 * <p>Up to 256 callbacks of one replica, client or {@code Coordination} may block at the same time. Then new requests
 * fail with {@code Overloaded}. A finished request with a callback waits; one without completes, also for {@code get}
 * and {@code join}. Leases go on, and up to 16 more threads report their loss. From 128 on, a replica or client refuses
 * the requests of these callbacks.
 *
 * <p>A busy leader delays the news of a commit, so a follower can apply the last command of a series up to 5 ms later.
 * Only queries with {@code ReadMode.atLeast} or {@code LOCAL} notice that. A call of {@code consenso} takes half a
 * second longer if a member must forward it.
 *
 * <p>While a replica with data catches up, a group with a witness commits at most half as fast as that replica writes.
 *
 * <h2>Feeds</h2>
 *
 * <ul>
 *   <li>Eight subscriptions of a replica or a remote client read a page ahead, get pages above 256 KiB, or keep an
 *       event of more than 64 KiB until it is requested. The others read it when they need it.
 *   <li>If one entry emits more than {@code feedBytesMax}, a waiting subscriber still gets all events, from a temporary
 *       file in the storage. If that has no space, the file is in {@code java.io.tmpdir}.
 *   <li>Such an entry waits 5 minutes for the next read of a subscriber. Later events wait behind it, up to 16 times
 *       the feed in the heap and at most 1 GiB. Past either limit, the subscriber gets {@code EventsLostException}.
 *   <li>A subscriber or consumer that reads from the disk yields to heavy writes. It then gets three times as many
 *       bytes as are emitted, and at least 64 MiB/s. If older events came faster than that, leave a margin in {@code
 *       feedRetention}.
 *   <li>A named consumer waits when it has handled 256 events beyond its stored position.
 * </ul>
 *
 * <h2>The log before a snapshot</h2>
 *
 * <p>Before a snapshot of 16 MiB or more, the log of up to a quarter of its size stays, so that a member that was
 * absent need not fetch the state. That log takes at most a quarter of the free space, and {@code catchUpBytesMax}.
 * More than 32 MiB stay only for a member that lacks them and can still catch up from the log, or until the next
 * snapshot if the leader does not answer. If you set {@code trailingEntries} or {@code trailingBytesMax}, only these
 * count.
 *
 * <p>When the journal is three quarters full, a busy group drops its oldest entries, so that they need not move to
 * RocksDB. It takes a snapshot early for that, about once while the journal fills. A group does this only if its newer
 * entries in the journal are twice as long as its last snapshot, and cost more to move than a snapshot does: at least
 * 256 KiB, where each entry counts 512 bytes more. These entries stay, even if they are fewer than 1,000. A leader also
 * keeps what a slow or absent member lacks, and a replica whose state is disputed drops nothing. A group that sets
 * {@code trailingEntries} or {@code trailingBytesMax}, or more entries or bytes in {@code snapshotEvery} than the
 * defaults, takes no early snapshots.
 *
 * <p>When a node closes, a group stops without a snapshot if the two seconds for all groups are over, if its snapshot
 * is large, or if this build could not decode an old command.
 *
 * <h2>Clients and sessions</h2>
 *
 * <p>Remote clients get what is left of {@code connectionsMax} after the members, and after a reserve for handshakes: a
 * sixth, at most 256.
 *
 * <p>An idle session expires after {@code sessionTtl}, or earlier if the log time runs fast. Its owner then opens a new
 * one. A remote client that closes ends its session at once. In both cases, the replicas call {@code sessionExpired} of
 * the state machine.
 *
 * <p>At its deadline, a command that was sent fails with {@code OutcomeUnknown}, and any other request with {@code
 * NotLeader} or {@code Overloaded}.
 *
 * <h2>Memory, migrations and closing</h2>
 *
 * <p>With the default options and at least 2 GiB of heap, a single group reaches {@code pendingMax} before it reaches
 * the budget.
 *
 * <p>If you change {@code pendingMax}, a default budget grows to make room for it, but a {@code memoryBytesMax} that
 * you set never does. The start warns if the budget cuts an option that you have set, and says what it needs.
 *
 * <p>One group or client can use at most 78 % of a share of the memory budget.
 *
 * <p>Commands wait for a migration for at most 30 ms and one part. The wait doubles while they change rows faster than
 * the leader converts them.
 *
 * <p>{@code close()} waits 5 s for listeners, callbacks of failed futures and an abandoned snapshot, for all groups
 * together. The group, the storage and the port stay in use until that snapshot ends.
 */
@NullMarked
package io.consenso.runtime;

import org.jspecify.annotations.NullMarked;
