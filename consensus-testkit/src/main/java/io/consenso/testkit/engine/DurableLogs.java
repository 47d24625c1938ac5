// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.engine;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.consenso.Bytes;
import io.consenso.Internal;
import io.consenso.LogPosition;
import io.consenso.PeerId;
import io.consenso.spi.Entry;
import io.consenso.spi.Log;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;

/**
 * Reads what engines have written to the disks of whole replicas.
 *
 * @hidden
 */
@Internal
@SuppressWarnings("InvalidBlockTag")
public final class DurableLogs {
    /** The field of the runtime's hard state that contains the engine's hard state. */
    private static final int ENGINE_FIELD = 1;

    private DurableLogs() {}

    /** Returns views of the runtime's logs that contain the hard state of the engine. */
    public static Function<PeerId, Log> ofRuntime(Function<PeerId, Log> written) {
        return peer -> new EngineLog(written.apply(peer));
    }

    private record EngineLog(Log written) implements Log {
        @Override
        public Optional<Bytes> hardState() {
            return written.hardState().flatMap(EngineLog::unwrap);
        }

        private static Optional<Bytes> unwrap(Bytes stored) {
            try {
                CodedInputStream fields = CodedInputStream.newInstance(stored.toArray());
                for (int tag = fields.readTag(); tag != 0; tag = fields.readTag()) {
                    if (WireFormat.getTagFieldNumber(tag) == ENGINE_FIELD) {
                        return Optional.of(Bytes.wrap(fields.readByteArray()));
                    }
                    fields.skipField(tag);
                }
                return Optional.empty();
            } catch (IOException e) {
                throw new AssertionError("the runtime's hard state does not parse: " + stored, e);
            }
        }

        @Override
        public LogPosition floor() {
            return written.floor();
        }

        @Override
        public long lastIndex() {
            return written.lastIndex();
        }

        @Override
        public OptionalLong epochAt(long index) {
            return written.epochAt(index);
        }

        @Override
        public List<Entry> entries(long from, long toExclusive, long bytesMax) {
            return written.entries(from, toExclusive, bytesMax);
        }
    }
}
