// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Stores the logs and snapshots of all groups of a node in one directory. A journal makes each write durable, and one
 * synced write can serve several groups. Entries that outlive the journal move to one RocksDB database. Each snapshot
 * is a file. Damaged data is reported, never ignored. Start with {@link io.consenso.storage.rocksdb.RocksStorage}.
 *
 * <h2>Disk space</h2>
 *
 * <p>The storage keeps a reserve of free space, {@code freeBytesMin}. It frees space by itself when the logs and the
 * largest snapshot take more than is free above that reserve. The groups with the longest logs then take snapshots, and
 * keep no log for slow peers, unless their state is on disk.
 *
 * <p>When less than the reserve is free, the commands in progress still complete. After that, the replica falls behind,
 * and cannot help a new leader to commit. The node accepts commands again when 1.25 times the reserve is free.
 *
 * <p>A snapshot must leave the reserve free, or its own length if that is less. Otherwise it fails and is repeated
 * later. If a second snapshot of a group does not fit beside its log, the node refuses commands until you enlarge the
 * volume. With the default options, a node starts at least 15 times on a disk that stays full.
 *
 * <h2>Memory</h2>
 *
 * <p>Outside the heap, the storage uses its {@code cacheBytes}, up to 8 MiB for a write, and about 32 MiB while it
 * moves entries to RocksDB. On the heap, it uses about 30 bytes for each write of a group in the journal. With many
 * busy groups, that is 30 MB.
 *
 * <p>The states in RocksDB share {@code stateMemoryBytes}. The row cache takes a quarter of the first 112 MiB and two
 * thirds of the rest, but nothing if there are less than 2 MiB, and at most 64 GiB. The memtables take up to half of
 * what remains, and half as much again while they are flushed. The block cache has the rest. One state has at most 32
 * MiB of memtables. With many threads, the allocator of glibc can keep about as much again as free memory. Beside its
 * tables, each state has about seven open files.
 */
@NullMarked
package io.consenso.storage.rocksdb;

import org.jspecify.annotations.NullMarked;
