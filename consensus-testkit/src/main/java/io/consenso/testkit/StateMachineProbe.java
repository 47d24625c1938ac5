// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit;

import io.consenso.StateMachine;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.reflect.Constructor;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** The main class of {@link OtherJvm}. Prints a digest of the workload and each answer of the state machine. */
final class StateMachineProbe {
    private StateMachineProbe() {}

    /** Arguments: name of the contract class, seed, number of commands, number of identity hash codes to skip. */
    public static void main(String[] args) throws ReflectiveOperationException, IOException {
        System.setOut(System.err); // whatever the application prints must not appear between the answers
        PrintStream out = new PrintStream(new FileOutputStream(FileDescriptor.out), false, StandardCharsets.UTF_8);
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
