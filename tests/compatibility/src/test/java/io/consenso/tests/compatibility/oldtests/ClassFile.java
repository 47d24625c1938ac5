// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility.oldtests;

import java.util.List;
import java.util.Map;

/**
 * What a class file declares and refers to. Names have slashes, as in {@code io/consenso/Bytes}.
 *
 * @param members its fields and methods, by name and descriptor
 * @param declaration its supertypes and annotations
 * @param all everything that it refers to
 */
record ClassFile(
        String name,
        int modifiers,
        List<String> supertypes,
        Map<String, Member> members,
        References declaration,
        References all) {
    /** @param annotations their types and values */
    record Member(String name, int modifiers, List<String> annotations, References references) {
        boolean isTest() {
            return annotations.stream()
                    .anyMatch(text -> text.matches("L(org/junit|net/jqwik)/.*(Test|TestFactory|/Property|/Example);"));
        }
    }

    /**
     * @param texts names, descriptors and strings
     * @param uses fields and methods
     */
    record References(List<String> texts, List<Use> uses) {}

    record Use(String owner, String name, String descriptor) {}
}
