// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spi;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

final class ProtobufVersionTest {
    @Test
    void acceptsTheVersionOfTheBuild() {
        assertThatCode(ProtobufVersion::require).doesNotThrowAnyException();
    }

    @Test
    void namesTheSupportedVersionsIfAClassIsMissing() {
        assertThatThrownBy(() -> ProtobufVersion.require(new ClassLoader(null) {}))
                .hasMessage("the class path has no protobuf-java of a known version, "
                        + "but Consenso needs 4.36.2 or a later 4.x");
    }
}
