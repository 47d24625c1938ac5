// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.history.store;

/**
 * A piece of the content of a snapshot: a file, or the stream that precedes the files. Equal parts have equal content.
 *
 * @param id the id of the file, or {@code 0} for a part that later snapshots must not reuse
 * @param checksum the CRC-32C of the content
 */
public record SnapshotPart(long id, long length, int checksum) {}
