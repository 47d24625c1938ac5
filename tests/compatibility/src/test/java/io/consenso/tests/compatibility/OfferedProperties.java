// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Path;
import java.util.SortedSet;
import java.util.TreeSet;

/** Lists the properties of the Spring Boot starter with their types and defaults. */
final class OfferedProperties {
    private static final String METADATA =
            "integrations/spring-boot-starter/target/classes/META-INF/spring-configuration-metadata.json";

    private OfferedProperties() {}

    static SortedSet<String> in(Path root) throws IOException {
        SortedSet<String> lines = new TreeSet<>();
        for (JsonNode property :
                new ObjectMapper().readTree(root.resolve(METADATA).toFile()).path("properties")) {
            String name = property.path("name").asText();
            // The types of the starter itself are not public, so their names may change.
            lines.add(name + " " + property.path("type").asText().replaceAll("io\\.consenso\\.[\\w.$]+", "CONSTANT"));
            if (property.has("defaultValue")) {
                lines.add(name + " = " + property.get("defaultValue"));
            }
        }
        return lines;
    }
}
