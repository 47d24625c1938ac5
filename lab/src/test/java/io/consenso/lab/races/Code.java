// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.races;

import java.lang.reflect.Method;
import java.util.Arrays;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.InsnList;
import org.objectweb.asm.tree.InsnNode;
import org.objectweb.asm.tree.LdcInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.VarInsnNode;

/** Builds the few instructions that the probes consist of. */
final class Code {
    private Code() {}

    /** Calls the method of {@link Hooks} with this name. */
    static MethodInsnNode hook(String name) {
        Method method = Arrays.stream(Hooks.class.getMethods())
                .filter(each -> each.getName().equals(name))
                .findFirst()
                .orElseThrow();
        return new MethodInsnNode(
                Opcodes.INVOKESTATIC, Type.getInternalName(Hooks.class), name, Type.getMethodDescriptor(method));
    }

    /** Passes the object on top of the stack to a hook, and removes it. */
    static InsnList report(String hook, Site site) {
        return list(new LdcInsnNode(Hooks.register(site)), hook(hook));
    }

    static VarInsnNode load(int local) {
        return new VarInsnNode(Opcodes.ALOAD, local);
    }

    static InsnList ops(int... opcodes) {
        InsnList list = new InsnList();
        for (int opcode : opcodes) {
            list.add(new InsnNode(opcode));
        }
        return list;
    }

    static InsnList list(AbstractInsnNode... nodes) {
        InsnList list = new InsnList();
        for (AbstractInsnNode node : nodes) {
            list.add(node);
        }
        return list;
    }
}
