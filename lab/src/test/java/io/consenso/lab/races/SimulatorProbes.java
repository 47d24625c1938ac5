// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.races;

import static io.consenso.lab.races.Code.hook;
import static io.consenso.lab.races.Code.list;
import static io.consenso.lab.races.Code.load;

import java.util.List;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.InsnList;
import org.objectweb.asm.tree.MethodNode;
import org.objectweb.asm.tree.VarInsnNode;

/** Makes the simulator report which lane runs, and where one lane hands work to another. */
final class SimulatorProbes {
    private static final String PACKAGE = "io/consenso/testkit/simulation/";

    private SimulatorProbes() {}

    /** Returns whether the class has got probes. Throws {@link IllegalStateException} if it lacks a method for one. */
    static boolean insertInto(ClassNode type) {
        switch (type.name) {
            case PACKAGE + "Simulation" ->
                method(type, "enter").insert(list(load(1), load(2), load(3), hook("entered"), store(3)));
            case PACKAGE + "SimulatedTransport" -> method(type, "subscribe").insert(hook("subscribed"));
            case PACKAGE + "SimulatedLane" -> insertIntoLane(type);
            default -> {
                return false;
            }
        }
        return true;
    }

    private static void insertIntoLane(ClassNode lane) {
        method(lane, "execute").insert(list(load(1), hook("submitted"), store(1)));
        method(lane, "defer").insert(list(load(1), hook("submitted"), store(1)));
        method(lane, "after").insert(list(load(3), hook("submitted"), store(3)));
        InsnList close = method(lane, "close");
        for (AbstractInsnNode each : close.toArray()) {
            if (each.getOpcode() == Opcodes.RETURN) {
                close.insertBefore(each, list(load(0), hook("closed")));
            }
        }
    }

    private static VarInsnNode store(int local) {
        return new VarInsnNode(Opcodes.ASTORE, local);
    }

    private static InsnList method(ClassNode type, String name) {
        List<MethodNode> found =
                type.methods.stream().filter(method -> method.name.equals(name)).toList();
        if (found.size() != 1) {
            throw new IllegalStateException(type.name + " has " + found.size() + " methods named " + name);
        }
        return found.getFirst().instructions;
    }

    /** Returns whether this task delivers a frame or the news of a lost connection. */
    static boolean isOfTransport(Runnable task) {
        String name = task.getClass().getName();
        return name.contains(".Delivery$") || name.contains(".SimulatedNetwork$");
    }

    static String nameOfLane(Object lane) {
        try {
            var name = lane.getClass().getDeclaredField("name");
            name.setAccessible(true);
            return "the lane " + name.get(lane);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("a simulated lane has no name", e);
        }
    }
}
