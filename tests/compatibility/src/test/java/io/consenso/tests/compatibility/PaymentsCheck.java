// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.runtime.Replica;
import io.consenso.spi.Storage;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Checks samples of {@link Payments}: the outcomes that idempotency keys remember, and states after an erasure. */
final class PaymentsCheck {
    private final Path sample;
    private final Expected expected;
    private final Map<String, String> outcomes;
    private String balances;

    PaymentsCheck(Path sample, Expected expected) {
        this.sample = sample;
        this.expected = expected;
        outcomes = expected.below("outcome/");
        balances = expected.text("balances");
    }

    /** @param queue the table in which the release keeps the order of the keys */
    void checkKeys(String queue) throws Exception {
        assertThat(outcomes.values())
                .as("the remembered outcomes")
                .anyMatch(outcome -> outcome.matches("\\d+ at \\d+"))
                .anyMatch(outcome -> outcome.contains("DECLINED"));
        if (expected.find("stream").isPresent()) {
            checkStream(queue);
        }
        try (SampleNodes nodes = new SampleNodes(sample, expected)) {
            nodes.startAndCheck(this::newState);
            checkRetries(nodes);
            Replica a = nodes.replica("a", Payments.GROUP);
            propose(a, "today zoe 5");
            balances += ", zoe 5";
            Waiting.get(a.checkpoint());
        }
        try (SampleNodes nodes = new SampleNodes(sample, expected)) {
            nodes.start(this::newState);
            checkRetries(nodes);
        }
    }

    /** Checks that the erased account stays away, and that today's build can erase what the released one has kept. */
    void checkErasure() throws Exception {
        for (String id : expected.words("founders")) {
            try (Storage storage = StorageCheck.open(sample, expected, id)) {
                assertThat(storage.log(Payments.GROUP).firstIndex())
                        .as("the first entry of %s", id)
                        .isGreaterThan(expected.number("erased index"));
            }
        }
        String kept = expected.text("kept account");
        try (SampleNodes nodes = new SampleNodes(sample, expected)) {
            nodes.startAndCheck(this::newState);
            checkRetries(nodes);
        }
        for (String id : expected.words("founders")) {
            assertThat(filesWith(expected.text("erased account"), id)).isEmpty();
            assertThat(filesWith(kept, id)).isNotEmpty();
        }
        try (SampleNodes nodes = new SampleNodes(sample, expected)) {
            nodes.start(this::newState);
            Replica a = nodes.replica("a", Payments.GROUP);
            propose(a, "today " + kept + " close");
            balances = balances.replaceFirst(", " + kept + " \\d+", "");
            checkRetries(nodes);
            Waiting.get(a.admin().eraseDeleted());
        }
        for (String id : expected.words("founders")) {
            assertThat(filesWith(kept, id)).isEmpty();
        }
        try (SampleNodes nodes = new SampleNodes(sample, expected)) {
            nodes.start(this::newState);
            checkRetries(nodes);
        }
    }

    private Payments newState(String group) {
        return new Payments(expected.find("stream").isPresent() ? SampleNodes.VERSION + 1 : 1);
    }

    private void checkStream(String queue) throws IOException {
        try (Storage storage = StorageCheck.open(sample, expected, "a");
                InputStream in = StorageCheck.openSnapshot(storage, Payments.GROUP)) {
            assertThat(new String(in.readAllBytes(), ISO_8859_1))
                    .as("the snapshot of a")
                    .contains("CsRows\0\2", "$idempotency-keys", queue);
        }
    }

    private void propose(Replica replica, String command) throws Exception {
        outcomes.put(command, Payments.outcome(replica, command));
        SampleNodes.requireNewestLibrary(replica);
    }

    private void checkRetries(SampleNodes nodes) throws Exception {
        for (String id : nodes.members()) {
            Replica replica = nodes.replica(id, Payments.GROUP);
            for (Map.Entry<String, String> first : outcomes.entrySet()) {
                assertThat(Payments.outcome(replica, first.getKey()))
                        .as("the outcome of a retry of '%s' on %s", first.getKey(), id)
                        .isEqualTo(first.getValue());
                assertThat(Payments.outcome(replica, first.getKey() + "0"))
                        .as("the outcome of another command with the key of '%s' on %s", first.getKey(), id)
                        .contains("IDEMPOTENCY_KEY_REUSED");
            }
            assertThat(Payments.balances(replica)).as("the balances on %s", id).isEqualTo(balances);
        }
    }

    /** The names of the accounts have no repetitions, so a compressed block contains them literally. */
    private List<Path> filesWith(String text, String id) throws IOException {
        List<Path> found = new ArrayList<>();
        try (Stream<Path> files = Files.walk(sample.resolve(id))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (Files.readString(file, ISO_8859_1).contains(text)) {
                    found.add(file);
                }
            }
        }
        return found;
    }
}
