// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.ConsensusException;
import io.consenso.tests.manual.Page.Row;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that the table of errors has every way in which a command can fail. */
class ErrorsPageTest {
    private static final List<Row> ROWS = Page.read("docs/reference/errors.md").rows("HTTP status");
    private static final Pattern CODE = Pattern.compile("Rejected\\(\\s*\"([A-Z_]+)\",");

    @Test
    void listsEveryExceptionOfACommand() {
        List<String> exceptions = Stream.of(ConsensusException.class.getPermittedSubclasses())
                .filter(type -> type != ConsensusException.ChangeRefused.class)
                .map(Class::getSimpleName)
                .toList();

        assertThat(ROWS).map(row -> row.cell("exception")).hasSameElementsAs(exceptions);
        assertThat(ROWS).map(row -> row.cell("HTTP status")).allMatch(status -> status.matches("[45]\\d\\d.*"));
    }

    @Test
    void listsExactlyTheCodesOfTheLibrary() throws IOException {
        Set<String> codes = new TreeSet<>();
        for (String file : LibrarySources.files()) {
            CODE.matcher(Page.read(file).text()).results().forEach(found -> codes.add(found.group(1)));
        }
        // This message is older than the codes, so code() derives the code from its text.
        codes.add(new ConsensusException.Rejected("a command can write at most 1 bytes")
                .code()
                .orElseThrow());

        assertThat(ROWS)
                .map(row -> row.cell("code"))
                .filteredOn(code -> code.matches("[A-Z_]+"))
                .containsExactlyInAnyOrderElementsOf(codes);
    }
}
