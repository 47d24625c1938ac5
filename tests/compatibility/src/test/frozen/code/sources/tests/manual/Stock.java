// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package documented.tests.manual;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;

/** The second build of an application. The first one knows only "sell" and writes only the number of pieces. */
final class Stock implements StateMachine {
    private int version = 1;
    private long pieces = 100;
    private long returned;

    @Override
    public Bytes apply(Command command) {
        switch (command.payload().toUtf8()) {
            case "sell" -> pieces--;
            case "return" -> returned++; // new in version 2
            default -> throw new IllegalArgumentException("unknown command");
        }
        return Bytes.ofLong(pieces);
    }

    // tag::snapshot[]
    @Override
    public void versionRaised(int raised) {
        version = raised;
    }

    @Override
    public Snapshot snapshot() {
        int format = version;
        long piecesNow = pieces;
        long returnedNow = returned;
        return out -> {
            DataOutputStream data = new DataOutputStream(out);
            data.writeLong(piecesNow);
            if (format >= 2) {
                data.writeLong(returnedNow);
            }
        };
    }

    @Override
    public void restore(InputStream in) throws IOException {
        DataInputStream data = new DataInputStream(in);
        pieces = data.readLong();
        returned = version >= 2 ? data.readLong() : 0;
    }
    // end::snapshot[]

    @Override
    public Bytes query(Bytes query) {
        return Bytes.ofLong(returned);
    }
}
