// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.availability;

import io.consenso.Bytes;
import io.consenso.GroupCalls;
import io.consenso.ReadMode;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;

/** Each list is a key of {@code examples/kv}, to which a write appends eight bytes. */
final class KvLists implements Lists {
    // The tags of the store's commands. They are in its log, so they never change.
    private static final int GET = 1;
    private static final int STRLEN = 3;
    private static final int APPEND = 37;

    @Override
    public long append(GroupCalls group, String name, long token) throws ExecutionException, InterruptedException {
        return length(group.propose(encode(APPEND, Bytes.ofUtf8(name), Bytes.ofLong(token)))
                .get());
    }

    @Override
    public long length(GroupCalls group, String name) throws ExecutionException, InterruptedException {
        return length(query(group, STRLEN, name));
    }

    @Override
    public List<Long> tokens(GroupCalls group, String name) throws ExecutionException, InterruptedException {
        Bytes reply = query(group, GET, name);
        if ((reply.get(0) != '$' && reply.get(0) != '_') || (reply.length() - 1) % Long.BYTES != 0) {
            throw new IllegalStateException("GET " + name + " replies " + reply);
        }
        List<Long> tokens = new ArrayList<>();
        for (int at = 1; at < reply.length(); at += Long.BYTES) {
            tokens.add(reply.slice(at, at + Long.BYTES).toLong());
        }
        return tokens;
    }

    private static Bytes query(GroupCalls group, int tag, String name) throws ExecutionException, InterruptedException {
        return group.query(encode(tag, Bytes.ofUtf8(name)), ReadMode.LINEARIZABLE)
                .get();
    }

    private static long length(Bytes reply) {
        if (reply.get(0) != ':' || reply.slice(1).toLong() % Long.BYTES != 0) {
            throw new IllegalStateException("the store replies " + reply + " instead of a number of whole tokens");
        }
        return reply.slice(1).toLong() / Long.BYTES;
    }

    /** Each field must be shorter than 128 bytes. */
    private static Bytes encode(int tag, Bytes... fields) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(tag);
        for (Bytes field : fields) {
            out.write(field.length());
            out.writeBytes(field.toArray());
        }
        return Bytes.wrap(out.toByteArray());
    }
}
