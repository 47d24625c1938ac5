// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli.internal.log;

import com.google.protobuf.CodedInputStream;
import io.consenso.Bytes;
import io.consenso.cli.internal.ShownBytes;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Shows a binary command of the key-value example: a tag, and then each argument with its length. */
public final class KvText {
    private static final int FIRST_TAG = 32;

    /** The name of each tag, and the position of its argument that is a number, if any. */
    private static final List<Operation> OPERATIONS = List.of(
            new Operation("SET", -1),
            new Operation("SETNX", -1),
            new Operation("GETDEL", -1),
            new Operation("DEL", -1),
            new Operation("INCRBY", 1),
            new Operation("APPEND", -1),
            new Operation("MSET", -1),
            new Operation("FLUSHALL", -1),
            new Operation("SET_EXPIRING", 0),
            new Operation("EXPIRE", 1),
            new Operation("PERSIST", -1),
            new Operation("TTL", 1),
            new Operation("TICK", -1),
            new Operation("EXPIRE_IF", 1),
            new Operation("LIMIT", 0),
            new Operation("LIMIT_BY_OPTION", 0),
            new Operation("LIMIT_BY_DEFAULT", 0));

    private record Operation(String name, int numberAt) {}

    private KvText() {}

    /** Returns empty if the bytes have another format. */
    public static Optional<String> of(Bytes command) {
        int tag = command.isEmpty() ? -1 : command.get(0) - FIRST_TAG;
        if (tag < 0 || tag >= OPERATIONS.size()) {
            return Optional.empty();
        }
        Operation operation = OPERATIONS.get(tag);
        StringBuilder text = new StringBuilder(operation.name());
        try {
            CodedInputStream in = CodedInputStream.newInstance(command.slice(1).toArray());
            for (int position = 0; !in.isAtEnd(); position++) {
                Bytes argument = Bytes.wrap(in.readByteArray());
                text.append(
                        position == operation.numberAt() && argument.length() == Long.BYTES
                                ? " " + argument.toLong()
                                : " \"" + ShownBytes.of(argument).text().replace("\"", "\\\"") + "\"");
            }
            return Optional.of(text.toString());
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
