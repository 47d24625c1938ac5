// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.outcome.divergence;

/**
 * Says that this replica has computed another outcome than a seal in the log has.
 *
 * @param index an entry at which the digests differ
 * @param isFirst whether a call in that entry differs, so that the difference has begun there
 * @param isBinding whether the seal is presumed to be right. That is so if this replica {@linkplain Replay replays} the
 *     entry, and no newer build has written the seal. Only a majority excuses a binding mismatch, and that majority
 *     needs a member that saw the entry when it was new
 * @param text names the entry and what differs, as far as that is known
 */
public record Mismatch(long index, boolean isFirst, boolean isBinding, String text) {}
