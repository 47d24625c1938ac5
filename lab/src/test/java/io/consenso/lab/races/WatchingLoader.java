// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.races;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.InsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;

/**
 * Loads its own copy of each class of the project, and inserts the probes. Only this package is shared with the parent,
 * except for {@link Readings}.
 */
final class WatchingLoader extends ClassLoader {
    private static final String REPLICA = "io/consenso/runtime/Replica";

    private final DeclaredFields fields = new DeclaredFields(this::classFile);
    private final Optional<String> unlocked;
    private final List<Throwable> failures = new CopyOnWriteArrayList<>();
    private volatile boolean hasRemovedLock;

    /**
     * @param unlocked the simple name of a class that loses all its locks, with its nested classes, as a planted bug
     */
    WatchingLoader(Optional<String> unlocked) {
        super(WatchingLoader.class.getClassLoader());
        this.unlocked = unlocked;
    }

    /** Throws if a class could not get its probes, which a trial may have swallowed, or if no bug was planted. */
    void requireComplete() {
        if (!failures.isEmpty()) {
            throw new IllegalStateException("a class could not be watched", failures.getFirst());
        }
        if (unlocked.isPresent() && !hasRemovedLock) {
            throw new IllegalStateException("the trials have loaded no class " + unlocked.get() + " that has a lock");
        }
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        boolean isShared = name.startsWith(getClass().getPackageName() + ".") && !name.equals(Readings.class.getName());
        if (!name.startsWith("io.consenso.") || isShared) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            return loaded == null ? findClass(name) : loaded;
        }
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        String path = name.replace('.', '/');
        if (getParent().getResource(path + ".class") == null) {
            throw new ClassNotFoundException(name);
        }
        try {
            byte[] bytes = withProbes(classFile(path));
            return defineClass(name, bytes, 0, bytes.length);
        } catch (RuntimeException | LinkageError e) {
            failures.add(e);
            throw e;
        }
    }

    private byte[] withProbes(byte[] original) {
        ClassNode type = new ClassNode();
        new ClassReader(original).accept(type, ClassReader.EXPAND_FRAMES);
        if (LibraryProbes.isWatched(type.name)) {
            for (MethodNode method : type.methods) {
                if (unlocked.isPresent() && type.sourceFile.equals(unlocked.get() + ".java")) {
                    removeLocks(method);
                }
                new LibraryProbes(type, method, fields).insert();
                if (type.name.equals(REPLICA) && method.name.equals("<init>")) {
                    registerReadings(method);
                }
            }
        } else if (!SimulatorProbes.insertInto(type)) {
            return original;
        }
        ClassWriter writer = new ClassWriter(ClassWriter.COMPUTE_MAXS);
        type.accept(writer);
        return writer.toByteArray();
    }

    private static void registerReadings(MethodNode constructor) {
        String readings = Type.getInternalName(Readings.class);
        for (AbstractInsnNode each : constructor.instructions.toArray()) {
            if (each.getOpcode() == Opcodes.RETURN) {
                var call = new MethodInsnNode(Opcodes.INVOKESTATIC, readings, "register", "(L" + REPLICA + ";)V");
                constructor.instructions.insertBefore(each, Code.list(Code.load(0), call));
            }
        }
    }

    private void removeLocks(MethodNode method) {
        if ((method.access & Opcodes.ACC_SYNCHRONIZED) != 0) {
            method.access &= ~Opcodes.ACC_SYNCHRONIZED;
            hasRemovedLock = true;
        }
        for (AbstractInsnNode each : method.instructions.toArray()) {
            if (each.getOpcode() == Opcodes.MONITORENTER || each.getOpcode() == Opcodes.MONITOREXIT) {
                method.instructions.set(each, new InsnNode(Opcodes.POP));
                hasRemovedLock = true;
            }
        }
    }

    private byte[] classFile(String path) {
        try (InputStream in = getParent().getResourceAsStream(path + ".class")) {
            return in.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
