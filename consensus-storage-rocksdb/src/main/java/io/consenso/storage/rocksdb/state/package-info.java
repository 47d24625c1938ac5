// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Keeps the state of an application in RocksDB. Start with {@link io.consenso.storage.rocksdb.state.RocksStateMachine}.
 *
 * <p>These rules apply when a new build adds, changes or removes a {@link
 * io.consenso.storage.rocksdb.state.TableIndex}:
 *
 * <ul>
 *   <li>An index of the result of {@code Table.convertedIn} serves all row types of that table, and needs no new step.
 *   <li>If your own step replaces a table, its indexes are filled anew. They decode rows with the {@code Table} that declares
 *       them, so declare an index once for each form of the rows, with the same name, and give the new one a step.
 *   <li>A new unique index stops the migration while two rows have the same key, and names them.
 *   <li>Never change the functions of an index. Declare a new one with a step. A replica finds most such changes at its
 *       start, from a few rows, and the digest finds one when a command writes other entries than an old build.
 *   <li>A replica refuses to start if a table has rows and its new index has no step. It halts if the step belongs to a
 *       version that the group has reached without it; declare the step for the next version.
 *   <li>A build that does not declare an index removes it. A later build that declares it fills it again during its
 *       start.
 * </ul>
 */
@NullMarked
package io.consenso.storage.rocksdb.state;

import org.jspecify.annotations.NullMarked;
