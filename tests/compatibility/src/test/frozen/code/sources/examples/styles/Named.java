// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package documented.examples.styles;

import io.consenso.Bytes;
import io.consenso.ReplicatedState.Snapshot;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.TreeMap;

/** A map from names to values, the state of all three examples. */
abstract class Named {
    final Map<String, String> values = new TreeMap<>();

    /** Returns the value of the name, or an empty one. */
    public Bytes query(Bytes name) {
        return Bytes.ofUtf8(values.getOrDefault(name.toUtf8(), ""));
    }

    /** Captures a copy of the map. */
    public Snapshot snapshot() {
        Map<String, String> captured = new TreeMap<>(values);
        return out -> {
            DataOutputStream data = new DataOutputStream(out);
            data.writeInt(captured.size());
            for (Map.Entry<String, String> entry : captured.entrySet()) {
                data.writeUTF(entry.getKey());
                data.writeUTF(entry.getValue());
            }
            data.flush();
        };
    }

    /** Reads the map that {@link #snapshot} wrote. */
    public void restore(InputStream in) throws IOException {
        values.clear();
        DataInputStream data = new DataInputStream(in);
        for (int left = data.readInt(); left > 0; left--) {
            values.put(data.readUTF(), data.readUTF());
        }
    }
}
