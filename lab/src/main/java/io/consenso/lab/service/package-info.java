// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Measures whole services with real processes: typed commands, and tables in RocksDB.
 *
 * <p>{@code lab/bench service} starts all systems, loads the accounts and warms each system up. Then the systems take
 * turns with each {@link io.consenso.lab.service.Mix}, so that a change in the speed of the machine affects all alike.
 * Before a turn, a system reads its tables into the page cache, and runs for a second that does not count. After the
 * turn, the benchmark waits for the compactions or checkpoints that it has left. Some work still reaches into the next
 * turns, so compare two builds only with mixes that both support.
 *
 * <p>The load leaves the tables of PostgreSQL in its buffers. Consenso caches only rows that were read, so each replica
 * reads all accounts once before the warm-up. Both then begin with the full caches of a service that has run for long.
 *
 * <p>Consenso runs as three processes with default options, except that it has as much memory as PostgreSQL. The
 * request threads are in the process of the leader, as those of an application would be, and each waits for its reply.
 * The CPU time is that of all three processes, without their compilers. A pause is the longest time between two
 * commands on the apply lane of the leader. So it includes garbage collections and waits for the disk, and is an upper
 * bound for the pauses that the state machine causes.
 *
 * <p>PostgreSQL runs as a primary and two standbys, one of which must flush each commit. pgbench makes one prepared
 * call for each request over loopback. Each mix gets the number of connections that was fastest during the warm-up,
 * from all threads down to a sixteenth of them. Its tables fit into its buffers of 1 GiB. Those of Consenso fit into its
 * row cache with that memory, but not with the default.
 *
 * <p>With {@code --large}, the accounts take eight times the 112 MiB that each system gets. In the slow mixes, each
 * read of a table that misses this memory takes 1 ms longer; see {@link io.consenso.lab.service.SlowDisk}. That
 * imitates network storage below a state that is far larger than the page cache. A read costs more while RocksDB has
 * many files in level 0, which depends on how much a system has written. So do not combine slow and other mixes if you
 * compare builds whose speeds differ in the slow ones.
 *
 * <p>The replay and the restart start new JVMs, which would be cold in the next turns. So run each of these mixes alone.
 */
@NullMarked
package io.consenso.lab.service;

import org.jspecify.annotations.NullMarked;
