// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Finds code that decides by the words of a message, or by the name of a method or an engine. Pass a flag or a type
 * instead. The search knows such texts by the usual names of their variables and accessors.
 */
class TextIsNotDataTest {
    private static final String TEXT =
            "(?:[mM]essage|[rR]eason|[pP]roblem|[aA]dvice|health|why|[mM]ethod|[eE]ngine)(?:Name)?";
    private static final Pattern DECISION = Pattern.compile(String.join(
            "|",
            TEXT + "(?:\\(\\w*\\))?\\)?(?:\\.getName\\(\\)|\\.toLowerCase\\([\\w.]*\\))?\\s*"
                    + "\\.(?:(?:contains|startsWith|endsWith|matches|split|indexOf|replace)\\(|equals\\([\"A-Z])",
            "(?:matcher|\"\\.equals)\\([\\w.(]*" + TEXT + "[()]",
            "contains\\([\\w.()]*engine\\(\\)",
            "switch \\([\\w.(]*" + TEXT + "[()]+ \\{\\s*case \"",
            "text::(?:contains|startsWith)",
            "Pattern\\.compile\\(\"; ",
            "\\.(?:contains|startsWith|endsWith)\\(\"[A-Za-z]+ [a-z]",
            "(?:equals\\(|contains\\(|case )\"(?:raft|paxos)\""));

    /** Each class with its number of matches. */
    private static final String ALLOWED = """
            # An older release sends only the words.
            DifferenceText 2, GroupStatus 2, HandshakeRules 1
            # Stored data: the code of a rejection is part of its text, and only the engine's name tags a hard state.
            ConsensusException 3, StoredHistory 1
            # The operating system, the JDK, RocksDB and the SDK of S3 give no code.
            AddressProbe 1, BackupState 1, Diagnosis 5, NativeLibrary 1, S3Store 1, Tls 3
            # The API of the transport has no exception of its own for unusable keys.
            TlsFailureAnalyzer 1
            # Reflection and stack traces know a method only by its name.
            Machines 1, SharedLane 1, StorageContract 1
            # Trials read messages as an operator does, and so check them.
            AutopilotChecks 2, FoundingCheck 2, Group 1, GroupMachines 1, LoadFaults 1, MembershipOperator 1
            ProcessOperator 3, Recovery 1, StateDisks 1, Versions 1
            # Trials know more about the two included engines than the contract of an engine says.
            BudgetCheck 1, IsolationChecks 1
            # Keywords of HTTP, Redis, JSON and traces, and the shortening of output.
            Findings 1, HttpEndpoint 1, Legend 2, Palette 1, PartitionsStatus 1, RetryingClient 1
            # These values are not strings.
            EntrySearch 1, WaitLog 1
            """;

    @Test
    void onlyTheListedClassesDecideByText() throws IOException {
        List<String> found = new ArrayList<>();
        for (Path sources : LoggersTest.sourceFolders()) {
            try (Stream<Path> files = Files.walk(sources)) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    long count =
                            DECISION.matcher(Files.readString(file)).results().count();
                    if (count > 0) {
                        found.add(String.valueOf(file.getFileName()).replace(".java", " ") + count);
                    }
                }
            }
        }
        assertThat(found)
                .containsExactlyInAnyOrderElementsOf(ALLOWED.lines()
                        .filter(line -> !line.startsWith("#"))
                        .flatMap(line -> Stream.of(line.split(", ", -1)))
                        .toList());
    }
}
