// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.snapshot;

/**
 * The storage and the group that a snapshot file belongs to. Each file contains them, so that a file of another node,
 * cluster or group is recognised.
 *
 * @param storageId the id of the storage
 * @param group the group's number in the storage
 */
public record SnapshotOwner(long storageId, int group) {}
