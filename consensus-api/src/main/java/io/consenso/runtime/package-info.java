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
 *   <li>On JDK 17, the last record class whose {@code equals}, {@code hashCode} or {@code toString} was linked: until
 *       that happens for another one.
 * </ul>
 */
@NullMarked
package io.consenso.runtime;

import org.jspecify.annotations.NullMarked;
