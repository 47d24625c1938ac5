// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The comparison of Consenso with other consensus libraries on one machine. {@link io.consenso.lab.benchmark.Benchmark}
 * runs {@link io.consenso.lab.benchmark.SystemRun} for each system in turn and writes a report. {@link
 * io.consenso.lab.benchmark.BenchSystem} is what a system must implement; the module {@code peers} does so for the
 * other libraries.
 *
 * <p>The report has all versions and settings, and the class {@code Plan} describes the options. The first run
 * downloads the other libraries. To add one, implement {@code BenchSystem} in {@code lab/peers} and name it in {@code
 * Systems}. To compare with any other build of Consenso, pass the jar of its lab: {@code systems=consenso-raft@mine
 * jars=mine=PATH}.
 *
 * <h2>Method</h2>
 *
 * <p>The order of the systems changes in each round. All have the same small Netty server in front, except Aeron
 * Cluster and the remote client, which have their own protocols.
 *
 * <ul>
 *   <li>{@code consenso-raft}, {@code consenso-paxos} and {@code consenso-raft-tls}: the server runs on the threads of
 *       the transport ({@code newServer}), and submits the requests of one read in a {@code batch}.
 *   <li>{@code consenso-raft-plain} and {@code consenso-paxos-plain}: the server calls {@code propose} and {@code
 *       query} from its own thread, as it does for the other libraries.
 *   <li>{@code consenso-raft-remote} and {@code consenso-paxos-remote}: the load process uses one remote client, with
 *       its protocol.
 * </ul>
 *
 * <p>To find a difference of a few percent, add {@code turns=20 seconds=1}. The systems of a round then stay started
 * and take turns, so that a change in the speed of the machine affects all of them. Each turn counts as a round of the
 * report.
 *
 * <p>With {@code reference=0.8}, the run fails if a request takes 25 % more CPU time or allocates 10 % more than in
 * that build. {@code lab/release-check costs} does this for writes and the last release.
 *
 * <p>The CPU times of the report leave out the JIT compilers. If these used much time, the warm-up was too short. With
 * one write in flight, three replicas that sync cause at least three disk flushes per write: Apache Ratis causes 6.1,
 * and all others 3.0. On a disk without a volatile cache, Linux does not flush, so count the syncs with {@code strace}.
 *
 * <p>Some results of the other libraries need care:
 *
 * <ul>
 *   <li>Apache Ratis is made for many cores. Its leader confirms each log index only once for reads, so its reads are
 *       not comparable.
 *   <li>Aeron Cluster has no reads beside the log, and waits ten seconds before it restarts after a kill.
 *   <li>jgroups-raft suspects a silent host after 40 s, and sends missing entries only after an idle second.
 *   <li>MicroRaft has no transport and no serialization, so {@code lab/peers} supplies both.
 * </ul>
 *
 * <h2>Many groups</h2>
 *
 * <p>The costs of a write are those of all three nodes together, after the warm-up. The CPU time includes the garbage
 * collector, but not the JIT compiler. The garbage is that of the threads that are alive at the end. The "seconds to 80
 * %" count from the first write, and compare with the throughput of the last five seconds.
 *
 * <p>With {@code --systems}, each system keeps one JVM for all loads and rounds; {@code lab/README.md} describes the
 * method. SOFAJRaft shares its server and its timers between groups. It has an election timeout of 5 s, and queues of
 * 1,024 requests. Each of its replicas has its own RocksDB and about ten threads, and sends heartbeats while other
 * systems are measured, so give it at most a few hundred groups.
 *
 * <p>For example: {@code lab/bench groups --systems=consenso-raft,sofa-jraft --groups=100 --each=10 --warm-up=30}.
 *
 * <p>In {@code lab/bench groups}, the callback of a write submits the next one.
 *
 * <p>To measure beside a release, run {@code lab/bench throughput systems=consenso-raft,consenso-raft@0.8 tests=write
 * failovers=0}.
 */
@NullMarked
package io.consenso.lab.benchmark;

import org.jspecify.annotations.NullMarked;
