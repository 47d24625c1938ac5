// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.PeerId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class StateFilesTest {
    private final Simulation simulation = new Simulation(1);
    private final SimulatedNode node = simulation.node(PeerId.of("n1"));

    @AfterEach
    void close() {
        simulation.close();
    }

    private Path file(String group) {
        return node.storage().stateDirectory(group).orElseThrow().resolve("file");
    }

    private Path write(String group, String text) throws IOException {
        Files.createDirectories(file(group).getParent());
        return Files.writeString(file(group), text);
    }

    @Test
    void filesSurviveACrashAndWhatTheDeadProcessStillDoes() throws IOException {
        Path file = write("g", "kept");
        node.crash();
        Files.deleteIfExists(file);
        node.restart();
        assertThat(file("g")).isEqualTo(file).hasContent("kept");
    }

    @Test
    void eachNodeAndGroupHasItsOwnDirectory() throws IOException {
        write("g", "one");
        assertThat(file("h")).doesNotExist();
        assertThat(simulation.node(PeerId.of("n2")).disk().stateDirectory("g")).doesNotExist();
    }

    @Test
    void filesFollowTheDisk() throws IOException {
        write("g", "old");
        SimulatedDisk.Image image = node.disk().image();
        node.crash();
        node.disk().wipe();
        node.restart();
        assertThat(file("g")).doesNotExist();
        node.crash();
        node.disk().rollBack(image);
        node.restart();
        assertThat(file("g")).hasContent("old");
        node.storage().removeGroup("g");
        assertThat(file("g")).doesNotExist();
    }

    @Test
    void closingDeletesEverything() throws IOException {
        Path root = write("g", "gone").getParent().getParent().getParent();
        simulation.close();
        assertThat(root).doesNotExist();
    }

    @Test
    void theNamesOfDirectoriesAlsoDifferOnWindowsAndMacOs() {
        assertThat(Stream.of("orders", "Orders", "orders.", "orders*", "%4frders")
                        .map(group ->
                                node.disk().stateDirectory(group).getFileName().toString())
                        .map(name -> name.toLowerCase(Locale.ROOT)))
                .doesNotHaveDuplicates()
                .noneMatch(name -> name.endsWith(".") || name.contains("*"));
    }
}
