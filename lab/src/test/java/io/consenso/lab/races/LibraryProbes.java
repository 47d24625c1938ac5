// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.races;

import static io.consenso.lab.races.Code.hook;
import static io.consenso.lab.races.Code.list;
import static io.consenso.lab.races.Code.load;
import static io.consenso.lab.races.Code.ops;
import static io.consenso.lab.races.Code.report;

import java.util.regex.Pattern;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.FieldInsnNode;
import org.objectweb.asm.tree.FrameNode;
import org.objectweb.asm.tree.InsnList;
import org.objectweb.asm.tree.LabelNode;
import org.objectweb.asm.tree.LdcInsnNode;
import org.objectweb.asm.tree.LineNumberNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;
import org.objectweb.asm.tree.TryCatchBlockNode;
import org.objectweb.asm.tree.VarInsnNode;

/** Makes one method of the library report its uses of fields, locks and containers. */
final class LibraryProbes {
    /** The engines are pure. The real transport and the real log have threads that the simulator does not run. */
    private static final Pattern WATCHED = Pattern.compile("io/consenso/(?!.*(/proto/|Test))([A-Z].*"
            + "|(runtime|client|internal|autopilot|spi|partitions|coordination/(service|internal)"
            + "|storage/rocksdb/(internal/)?state)/.*)");

    private static final Pattern CONTAINER =
            Pattern.compile("java/util/(concurrent/.*|\\w*(List|Map|Set|Queue|Deque|Collection))|.*Future");

    /** The methods that change a collection, or that publish through a concurrent object. */
    private static final Pattern WRITING =
            Pattern.compile("(add|put|remove|poll|offer|push|pop|clear|compute|merge|replace"
                    + "|retain|sort|set|lazySet|getAnd|compareAnd|.*AndGet|complete|cancel|when|then|handle|exceptionally|release"
                    + "|countDown|unlock|readLock|writeLock).*");

    private final ClassNode type;
    private final MethodNode method;
    private final InsnList code;
    private final DeclaredFields fields;
    private int line;

    LibraryProbes(ClassNode type, MethodNode method, DeclaredFields fields) {
        this.type = type;
        this.method = method;
        this.code = method.instructions;
        this.fields = fields;
    }

    static boolean isWatched(String className) {
        return WATCHED.matcher(className).matches();
    }

    void insert() {
        boolean isSynchronized = (method.access & Opcodes.ACC_SYNCHRONIZED) != 0;
        for (AbstractInsnNode each : code.toArray()) {
            int op = each.getOpcode();
            if (each instanceof LineNumberNode number) {
                line = number.line;
            } else if (each instanceof FieldInsnNode use && (op == Opcodes.GETFIELD || op == Opcodes.PUTFIELD)) {
                fields.find(use.owner, use.name).ifPresent(field -> watchField(use, field));
            } else if (op == Opcodes.MONITORENTER || op == Opcodes.MONITOREXIT) {
                code.insertBefore(each, ops(Opcodes.DUP));
                code.insertBefore(each, reportLock(op == Opcodes.MONITOREXIT));
            } else if (isSynchronized && op >= Opcodes.IRETURN && op <= Opcodes.RETURN) {
                code.insertBefore(each, reportOwnLock(true));
            } else if (each instanceof MethodInsnNode call && isOnContainer(call)) {
                watchCall(call);
            }
        }
        if (isSynchronized) {
            watchEntryAndExceptions();
        }
    }

    private void watchField(FieldInsnNode use, DeclaredFields.Field field) {
        boolean writes = use.getOpcode() == Opcodes.PUTFIELD;
        Type value = Type.getType(use.desc);
        if (writes && CONTAINER.matcher(value.getInternalName()).matches()) {
            code.insertBefore(use, ops(Opcodes.DUP));
            code.insertBefore(
                    use, list(new LdcInsnNode(field.name()), new LdcInsnNode(field.isRacy()), hook("stored")));
        }
        // A constructor may set its own fields before the object may be passed to a hook.
        boolean isInitial = method.name.equals("<init>") && use.owner.equals(type.name);
        if (isInitial || field.is(Opcodes.ACC_FINAL) || field.isRacy()) {
            return;
        }
        String hook =
                !field.is(Opcodes.ACC_VOLATILE) ? "field" : field.mayHaveUpdater() ? "updatedField" : "volatileField";
        code.insertBefore(use, writes ? copyObjectBelow(value) : ops(Opcodes.DUP));
        code.insertBefore(use, report(hook, new Site(field.name(), place(), !writes, writes)));
    }

    private static InsnList copyObjectBelow(Type value) {
        return value.getSize() == 1
                ? ops(Opcodes.DUP2, Opcodes.POP)
                : ops(Opcodes.DUP2_X1, Opcodes.POP2, Opcodes.DUP_X2);
    }

    private static boolean isOnContainer(MethodInsnNode call) {
        return (call.getOpcode() == Opcodes.INVOKEVIRTUAL || call.getOpcode() == Opcodes.INVOKEINTERFACE)
                && CONTAINER.matcher(call.owner).matches();
    }

    /**
     * The receiver lies below the arguments, so they move to new locals meanwhile. An updater uses its first argument.
     */
    private void watchCall(MethodInsnNode call) {
        Type[] arguments = Type.getArgumentTypes(call.desc);
        boolean isUpdater = call.owner.endsWith("FieldUpdater");
        boolean reads = !call.name.equals("set") && !call.name.equals("lazySet");
        Site site = new Site(
                "an updater in " + type.sourceFile,
                place(),
                reads,
                WRITING.matcher(call.name).matches());
        InsnList probe = new InsnList();
        for (int i = arguments.length - 1; i >= 0; i--) {
            probe.add(new VarInsnNode(arguments[i].getOpcode(Opcodes.ISTORE), method.maxLocals + 2 * i));
        }
        probe.add(isUpdater ? list(load(method.maxLocals)) : ops(Opcodes.DUP));
        probe.add(report(isUpdater ? "updatedField" : "container", site));
        for (int i = 0; i < arguments.length; i++) {
            probe.add(new VarInsnNode(arguments[i].getOpcode(Opcodes.ILOAD), method.maxLocals + 2 * i));
        }
        code.insertBefore(call, probe);
    }

    /**
     * A synchronized method has no instructions for its lock. It takes it at the start, and an exception releases it.
     */
    private void watchEntryAndExceptions() {
        LabelNode start = new LabelNode();
        LabelNode end = new LabelNode();
        Object[] locals = isStatic() ? new Object[0] : new Object[] {type.name};
        code.insert(start);
        code.insert(reportOwnLock(false));
        code.add(list(
                end, new FrameNode(Opcodes.F_NEW, locals.length, locals, 1, new Object[] {"java/lang/Throwable"})));
        code.add(reportOwnLock(true));
        code.add(ops(Opcodes.ATHROW));
        method.tryCatchBlocks.add(new TryCatchBlockNode(start, end, end, null));
    }

    private InsnList reportOwnLock(boolean isRelease) {
        InsnList probe = list(isStatic() ? new LdcInsnNode(Type.getObjectType(type.name)) : load(0));
        probe.add(reportLock(isRelease));
        return probe;
    }

    private InsnList reportLock(boolean isRelease) {
        return report("lock", new Site("the lock in " + type.sourceFile, place(), !isRelease, isRelease));
    }

    private boolean isStatic() {
        return (method.access & Opcodes.ACC_STATIC) != 0;
    }

    private String place() {
        return type.sourceFile + ":" + line;
    }
}
