// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package documented.examples.spring;

import io.consenso.*;
import java.io.*;
import org.springframework.stereotype.Component;

@Component
class Stock extends SimpleStateMachine<Long, Long> {
    private long left = 1000;

    Stock() { super(Codec.LONG, Codec.LONG); }

    @Override protected Long apply(Long count) {
        if (count < 1 || count > left) throw new ConsensusException.Rejected("order 1 to " + left);
        return left -= count;
    }

    @Override protected Long answer() { return left; }
    @Override public Snapshot snapshot() { return Bytes.ofLong(left)::writeTo; }
    @Override public void restore(InputStream in) throws IOException { left = Bytes.readFrom(in).toLong(); }
}
