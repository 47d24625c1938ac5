// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.machine;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.TreeMap;

/**
 * Registers with names and text values: put, add, compare and set, append. The caller gives each appended tag a unique
 * name, so a command that was lost or applied twice is visible in the value.
 *
 * <p>Commands and replies are words separated by single spaces. The default value of a register is the empty text. If a
 * command is not possible, the reply starts with {@code refused}; only {@link #fail} throws.
 */
public final class RegisterMachine implements StateMachine {
    /** The reply of commands without a result. */
    public static final Bytes DONE = Bytes.ofUtf8("done");

    private static final Bytes REFUSED = Bytes.ofUtf8("refused");

    private final Map<String, String> registers = new TreeMap<>();

    /** Creates empty registers. */
    public RegisterMachine() {}

    /** Returns a query for the value. */
    public static Bytes get(String key) {
        return encode("get", key);
    }

    /** Returns a command that sets the value. Its reply is {@link #DONE}. */
    public static Bytes put(String key, String value) {
        return encode("put", key, value);
    }

    /** Returns a command that adds to the value. Its reply is the sum. An empty value counts as 0. */
    public static Bytes add(String key, long amount) {
        return encode("add", key, Long.toString(amount));
    }

    /** Returns a command that sets the value if it is as expected. Its reply is {@code true} or {@code false}. */
    public static Bytes compareAndSet(String key, String expected, String value) {
        return encode("cas", key, expected, value);
    }

    /** Returns a command that appends a tag, after a comma if necessary. Its reply is the new value. */
    public static Bytes append(String key, String tag) {
        return encode("append", key, tag);
    }

    /** Returns a malformed command. The state machine throws {@link IllegalArgumentException} and does not change. */
    public static Bytes fail(String key) {
        return encode("fail", key);
    }

    /** Returns the register that a command or query affects. */
    public static String key(Bytes asked) {
        return asked.toUtf8().split(" ", -1)[1];
    }

    private static Bytes encode(String... words) {
        for (String word : words) {
            if (word.indexOf(' ') >= 0) {
                throw new IllegalArgumentException("a space in \"" + word + "\"");
            }
        }
        return Bytes.ofUtf8(String.join(" ", words));
    }

    @Override
    public Bytes apply(Command command) {
        String[] words = command.payload().toUtf8().split(" ", -1);
        return switch (words[0] + "/" + words.length) {
            case "put/3" -> put(words);
            case "add/3" -> add(words);
            case "cas/4" -> compareAndSet(words);
            case "append/3" -> append(words);
            case "fail/2" -> throw new IllegalArgumentException("the command for " + words[1] + " is malformed");
            default -> REFUSED;
        };
    }

    private Bytes put(String[] words) {
        registers.put(words[1], words[2]);
        return DONE;
    }

    private Bytes add(String[] words) {
        try {
            String old = value(words[1]);
            long sum = Math.addExact(old.isEmpty() ? 0 : Long.parseLong(old), Long.parseLong(words[2]));
            return replace(words[1], Long.toString(sum));
        } catch (ArithmeticException | NumberFormatException _) {
            return REFUSED;
        }
    }

    private Bytes compareAndSet(String[] words) {
        boolean isExpected = value(words[1]).equals(words[2]);
        if (isExpected) {
            registers.put(words[1], words[3]);
        }
        return Bytes.ofUtf8(Boolean.toString(isExpected));
    }

    private Bytes append(String[] words) {
        String old = value(words[1]);
        return replace(words[1], old.isEmpty() ? words[2] : old + "," + words[2]);
    }

    private Bytes replace(String key, String value) {
        registers.put(key, value);
        return Bytes.ofUtf8(value);
    }

    private String value(String key) {
        return registers.getOrDefault(key, "");
    }

    @Override
    public Bytes query(Bytes query) {
        String[] words = query.toUtf8().split(" ", -1);
        return words[0].equals("get") && words.length == 2 ? Bytes.ofUtf8(value(words[1])) : REFUSED;
    }

    /** Writes the registers in the order of their names, so equal states give equal bytes. */
    @Override
    public Snapshot snapshot() {
        Map<String, String> captured = new TreeMap<>(registers);
        return out -> {
            DataOutputStream data = new DataOutputStream(out);
            data.writeInt(captured.size());
            for (Map.Entry<String, String> register : captured.entrySet()) {
                write(register.getKey(), data);
                write(register.getValue(), data);
            }
            data.flush();
        };
    }

    @Override
    public void restore(InputStream in) throws IOException {
        registers.clear();
        DataInputStream data = new DataInputStream(in);
        int size = data.readInt();
        for (int i = 0; i < size; i++) {
            registers.put(read(data), read(data));
        }
        if (size < 0 || data.read() >= 0) {
            throw new IOException("not a snapshot of registers: " + size + " of them, and more bytes than they take");
        }
    }

    RegisterMachine copy() {
        RegisterMachine copy = new RegisterMachine();
        copy.registers.putAll(registers);
        return copy;
    }

    private static void write(String text, DataOutputStream data) throws IOException {
        Bytes bytes = Bytes.ofUtf8(text);
        data.writeInt(bytes.length());
        bytes.writeTo(data);
    }

    private static String read(DataInputStream data) throws IOException {
        int length = data.readInt();
        byte[] bytes = data.readNBytes(Math.max(0, length));
        if (bytes.length != length) {
            throw new IOException("a text of " + length + " bytes has " + bytes.length);
        }
        return Bytes.wrap(bytes).toUtf8();
    }

    /** Returns all registers in the order of their names. */
    @Override
    public String toString() {
        return registers.toString();
    }
}
