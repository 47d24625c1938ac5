// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv.internal.store;

import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;

/**
 * The answer of the store to {@link KvCommand.Op#USAGE}.
 *
 * @param index the index of the last command
 * @param expiring the number of keys with a time to live
 * @param bytesMax the limit, unsigned; 0 for none
 */
public record Usage(long digest, long index, long keys, long expiring, long bytes, long bytesMax) {
    public Reply toReply() {
        return new Reply.Array(LongStream.of(digest, index, keys, expiring, bytes, bytesMax)
                .<Reply>mapToObj(Reply.Int::new)
                .toList());
    }

    /** Returns empty if the reply is an error. */
    public static Optional<Usage> of(Reply reply) {
        if (!(reply instanceof Reply.Array array)) {
            return Optional.empty();
        }
        List<Long> all =
                array.items().stream().map(item -> ((Reply.Int) item).value()).toList();
        return Optional.of(new Usage(all.get(0), all.get(1), all.get(2), all.get(3), all.get(4), all.get(5)));
    }
}
