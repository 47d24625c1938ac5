// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.races;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.FieldNode;

/** Finds the declaration of a field in the class files, without loading a class. */
final class DeclaredFields {
    private static final String RACY = "Lio/consenso/internal/race/Racy;";

    private final Function<String, byte[]> classFiles;
    private final Map<String, ClassNode> classes = new ConcurrentHashMap<>();

    /** A field and the class that declares it. */
    record Field(ClassNode owner, FieldNode node) {
        String name() {
            return owner.name.substring(owner.name.lastIndexOf('/') + 1) + "." + node.name;
        }

        boolean is(int modifier) {
            return (node.access & modifier) != 0;
        }

        boolean isRacy() {
            return node.invisibleAnnotations != null
                    && node.invisibleAnnotations.stream().anyMatch(annotation -> annotation.desc.equals(RACY));
        }

        boolean mayHaveUpdater() {
            return owner.fields.stream().anyMatch(field -> field.desc.endsWith("FieldUpdater;"));
        }
    }

    DeclaredFields(Function<String, byte[]> classFiles) {
        this.classFiles = classFiles;
    }

    /** Returns the field of this class or a superclass, unless a class that is not watched declares it. */
    Optional<Field> find(String owner, String name) {
        if (!LibraryProbes.isWatched(owner)) {
            return Optional.empty();
        }
        ClassNode type = classes.computeIfAbsent(owner, this::read);
        return type.fields.stream()
                .filter(field -> field.name.equals(name))
                .findFirst()
                .map(field -> new Field(type, field))
                .or(() -> find(type.superName, name));
    }

    private ClassNode read(String name) {
        ClassNode type = new ClassNode();
        new ClassReader(classFiles.apply(name)).accept(type, ClassReader.SKIP_CODE);
        return type;
    }
}
