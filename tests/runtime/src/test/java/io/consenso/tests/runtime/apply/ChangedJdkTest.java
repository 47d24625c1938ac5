// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.PeerId;
import io.consenso.testkit.simulation.ForwardingHost;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests when a replica that differs names a change of its JDK. */
class ChangedJdkTest extends NotesTest {
    private static final String OLD = "17.0.15";
    private static final String NEW = "21.0.2";
    private static final String NAMED = "likely cause is that the JDK of %s has changed from 17.0.15 to 21.0.2";

    private final Map<PeerId, String> jdks = new HashMap<>();
    private String replySuffix = "";
    private long laterMillis;
    private PeerId leader;
    private PeerId odd;

    @Override
    public Notes machine(PeerId peer) {
        Notes notes = new Notes();
        notes.replySuffix = replySuffix;
        return notes;
    }

    private void startWith(String jdk) {
        prepare(3, 1);
        cluster.host((node, host) -> new ForwardingHost(host) {
                    @Override
                    public String jdkVersion() {
                        return jdks.getOrDefault(node.peer(), jdk);
                    }

                    @Override
                    public long wallMillis() {
                        return super.wallMillis() + laterMillis;
                    }
                })
                .start();
        leader = cluster.awaitLeader(SOON);
        odd = others(leader).getFirst();
        note(leader, 0, 20);
        run(1_500);
    }

    private void restartWith(String jdk) {
        jdks.put(odd, jdk);
        cluster.crash(odd);
        cluster.restart(odd);
        run(3_000);
    }

    private String haltReason() {
        runUntil(() -> cluster.isHalted(odd));
        return cluster.halted().get(odd).getMessage();
    }

    private String reasonAfterWrongReply() {
        cluster.machine(odd).notes.removeFirst();
        note(leader, 0, 40);
        return haltReason();
    }

    @Test
    void aReplayThatDiffersNamesTheNewJdkAtEachStart() {
        startWith(OLD);
        replySuffix = " in another zone";

        for (int start = 0; start < 2; start++) {
            restartWith(NEW);
            assertThat(haltReason()).contains(NAMED.formatted(odd));
        }
    }

    @Test
    void aLaterDifferenceNamesTheNewJdkAfterASnapshotAndARestart() {
        startWith(OLD);
        restartWith(NEW);
        note(leader, 0, 300);
        checkpoint(odd);
        restartWith(NEW);

        assertThat(reasonAfterWrongReply()).contains(NAMED.formatted(odd));
    }

    @Test
    void aChangeIsNotNamedAfterAMonth() {
        startWith(OLD);
        restartWith(NEW);
        note(leader, 0, 300);
        laterMillis = Duration.ofDays(31).toMillis();

        assertThat(reasonAfterWrongReply()).contains("differ").doesNotContain("JDK");
    }

    @Test
    void theSameJdkIsNotNamed() {
        startWith(OLD);
        restartWith(OLD);

        assertThat(reasonAfterWrongReply()).contains("differ").doesNotContain("JDK");
    }

    /** Release 0.7 stores no version. */
    @Test
    void anUnknownJdkIsNoChange() {
        startWith("");
        restartWith(NEW);

        assertThat(reasonAfterWrongReply()).contains("differ").doesNotContain("JDK");
    }
}
