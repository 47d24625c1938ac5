// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.stack;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.List;
import java.util.Optional;

/**
 * Tests whether the calling thread has some free stack. An overflow can strike at any call, so no code can keep its
 * invariants through one. The library therefore provokes the overflow before it changes anything.
 *
 * <p>Java has no method that returns the free stack, and a recursion would take microseconds. So a probe calls a method
 * that declares thousands of local variables. HotSpot checks the room for them also in compiled code, which may have to
 * return to the interpreter. That costs one store for each page. The method is generated, because its source would have
 * to name each variable.
 *
 * <p>Each probe leaves room to reach and pass the next smaller one, so that a call cannot fail halfway.
 */
public final class StackProbe {
    /** For running the tasks of a lane, which may make calls. */
    public static final StackProbe TASKS = new StackProbe(64 << 10);

    /** For a call of the application, which may load classes and submit tasks. The smallest thread has 40 KiB. */
    public static final StackProbe CALL = new StackProbe(16 << 10);

    /** For submitting a task, which may start a thread. */
    public static final StackProbe SUBMISSION = new StackProbe(6 << 10);

    private static final int UTF8 = 1;
    private static final int CLASS = 7;
    private static final int ACC_STATIC = 8;
    private static final int JAVA_17 = 61;

    /** Not final, so that the call is never inlined. That would move the overflow to the start of a calling method. */
    @SuppressWarnings("FieldCanBeFinal")
    private MethodHandle method;

    private Optional<Throwable> failure = Optional.empty();

    private StackProbe(int bytes) {
        MethodType type = MethodType.methodType(int.class, int.class);
        try {
            MethodHandles.Lookup generated =
                    MethodHandles.lookup().defineHiddenClass(classFile(bytes / Long.BYTES), true);
            method = generated.findStatic(generated.lookupClass(), "probe", type);
        } catch (IOException | ReflectiveOperationException | RuntimeException | LinkageError e) {
            failure = Optional.of(e);
            method = MethodHandles.identity(int.class);
        }
    }

    /** Returns why the method could not be generated. The probe then tests nothing. */
    public Optional<Throwable> failure() {
        return failure;
    }

    /** Throws {@link StackOverflowError} if the stack is too short. */
    public void require() {
        try {
            var _ = (int) method.invokeExact(1);
        } catch (Error e) {
            throw e;
        } catch (Throwable t) {
            throw new IllegalStateException(t);
        }
    }

    /** Never throws, because its caller has made a lane busy. */
    public boolean fits() {
        try {
            require();
            return true;
        } catch (VirtualMachineError _) {
            return false;
        }
    }

    /** Returns a class with {@code static int probe(int x) { return 1 / x; }}. See chapter 4 of the JVM specification. */
    private static byte[] classFile(int locals) throws IOException {
        // The division can throw, so the compiler must provide for a return to the interpreter.
        byte[] code = {0x04, 0x1a, 0x6c, (byte) 0xac};
        String name = StackProbe.class.getName().replace('.', '/') + "Frame";
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeInt(0xCAFEBABE);
        writeShorts(out, 0, JAVA_17, 8); // the version, and the end of the constants
        for (String text : List.of(name, "java/lang/Object", "probe", "(I)I", "Code")) { // constants 1 to 5
            out.writeByte(UTF8);
            out.writeUTF(text);
        }
        for (int text = 1; text <= 2; text++) { // constants 6 and 7
            out.writeByte(CLASS);
            out.writeShort(text);
        }
        writeShorts(out, 0, 6, 7, 0, 0, 1); // flags, class, superclass, no interfaces, no fields, one method
        writeShorts(out, ACC_STATIC, 3, 4, 1, 5); // its flags, name, type, and one attribute with the code
        out.writeInt(12 + code.length);
        writeShorts(out, 2, locals); // max_stack, max_locals
        out.writeInt(code.length);
        out.write(code);
        writeShorts(out, 0, 0, 0); // no handlers, and no attributes of the code or the class
        return bytes.toByteArray();
    }

    private static void writeShorts(DataOutputStream out, int... values) throws IOException {
        for (int value : values) {
            out.writeShort(value);
        }
    }
}
