// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit;

import io.consenso.StateMachine;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.reflect.Constructor;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** The main class of {@link OtherJvm}. Writes a digest of the workload and each answer of the state machine. */
final class StateMachineProbe {
    private StateMachineProbe() {}

    /**
     * Arguments: name of the contract class, seed, number of commands, number of identity hash codes to skip, and the file
     * for the result. The standard output would not do, because the JVM prints its warnings there.
     */
    public static void main(String[] args) throws ReflectiveOperationException, IOException {
        PrintStream out = new PrintStream(new FileOutputStream(args[4]), false, StandardCharsets.UTF_8);
        for (int i = Integer.parseInt(args[3]) * 7; i >= 0; i--) {
            // Every JVM assigns the same identity hash codes in the same order, unless some were used before.
            out.flush();
            System.identityHashCode(new Object());
        }
        StateMachineContract contract = newContract(Class.forName(args[0]));
        Workload workload = contract.workload(Long.parseLong(args[1]), Integer.parseInt(args[2]));
        List<Answer> answers = answers(workload, contract.stateMachine());
        out.println(workload.digest());
        answers.forEach(answer -> out.println(answer.text()));
        out.flush();
    }

    private static List<Answer> answers(Workload workload, StateMachine machine) throws IOException {
        if (!HostedMachine.isNeededFor(machine)) {
            return workload.answersFrom(0, machine);
        }
        try (HostedMachine host = new HostedMachine(machine)) {
            return workload.answersFrom(0, host);
        }
    }

    private static StateMachineContract newContract(Class<?> type) throws ReflectiveOperationException {
        Constructor<?> constructor = type.getDeclaredConstructor();
        constructor.setAccessible(true);
        return (StateMachineContract) constructor.newInstance();
    }
}
