// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility.oldtests;

import io.consenso.tests.compatibility.oldtests.ClassFile.Member;
import io.consenso.tests.compatibility.oldtests.ClassFile.References;
import io.consenso.tests.compatibility.oldtests.ClassFile.Use;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Reads a class file; see chapters 4 and 6 of the specification of the JVM. */
final class ClassReader {
    private static final Constant NONE = new Constant(0, "", 0, 0);

    private final ByteBuffer in;
    private final List<Constant> pool = new ArrayList<>(List.of(NONE));
    private final List<List<Integer>> bootstrapArguments = new ArrayList<>();

    private record Constant(int tag, String text, int first, int second) {}

    /** The annotations and the code of a class or a member, as indexes of constants. */
    private record Attributes(List<Integer> annotations, List<Integer> code) {}

    private record Declared(int modifiers, int name, int descriptor, Attributes attributes) {}

    private ClassReader(byte[] content) {
        in = ByteBuffer.wrap(content).position(8);
    }

    static ClassFile read(byte[] content) {
        return new ClassReader(content).readClass();
    }

    private ClassFile readClass() {
        readPool();
        int modifiers = next();
        String name = className(next());
        List<Integer> supertypes = new ArrayList<>(List.of(next()));
        supertypes.addAll(nextList());
        List<Declared> declared = new ArrayList<>();
        readMembers(declared);
        readMembers(declared);
        List<Integer> declaration = new ArrayList<>(readAttributes().annotations());
        declaration.addAll(supertypes);
        Map<String, Member> members = new HashMap<>();
        declared.forEach(member -> members.put(text(member.name()) + text(member.descriptor()), resolve(member)));
        return new ClassFile(
                name,
                modifiers,
                supertypes.stream().map(this::className).toList(),
                members,
                references(declaration),
                references(IntStream.range(1, pool.size()).boxed().toList()));
    }

    private void readPool() {
        int count = next();
        while (pool.size() < count) {
            int tag = in.get();
            switch (tag) {
                case 1 -> {
                    byte[] text = new byte[next()];
                    in.get(text);
                    pool.add(new Constant(tag, new String(text, StandardCharsets.UTF_8), 0, 0));
                }
                case 7, 8, 16 -> pool.add(new Constant(tag, "", next(), 0));
                case 15 -> pool.add(new Constant(tag, "", in.get(), next()));
                case 3, 4, 9, 10, 11, 12, 17, 18 -> pool.add(new Constant(tag, "", next(), next()));
                case 5, 6 -> {
                    skip(8);
                    pool.addAll(List.of(NONE, NONE));
                }
                default -> throw new IllegalArgumentException("a constant has the unknown tag " + tag);
            }
        }
    }

    private void readMembers(List<Declared> declared) {
        for (int left = next(); left > 0; left--) {
            declared.add(new Declared(next(), next(), next(), readAttributes()));
        }
    }

    private Attributes readAttributes() {
        Attributes found = new Attributes(new ArrayList<>(), new ArrayList<>());
        for (int left = next(); left > 0; left--) {
            String kind = text(next());
            int length = in.getInt();
            int end = in.position() + length;
            switch (kind) {
                case "Code" -> readCode(found.code());
                case "RuntimeVisibleAnnotations" -> repeat(() -> readAnnotation(found.annotations()));
                case "BootstrapMethods" ->
                    repeat(() -> {
                        skip(2);
                        bootstrapArguments.add(nextList());
                    });
                default -> {}
            }
            in.position(end);
        }
        return found;
    }

    private void readAnnotation(List<Integer> constants) {
        constants.add(next());
        repeat(() -> {
            skip(2);
            readValue(constants);
        });
    }

    private void readValue(List<Integer> constants) {
        switch (in.get()) {
            case '@' -> readAnnotation(constants);
            case '[' -> repeat(() -> readValue(constants));
            case 'e' -> constants.addAll(List.of(next(), next()));
            default -> constants.add(next());
        }
    }

    private void readCode(List<Integer> constants) {
        skip(4);
        int length = in.getInt();
        int start = in.position();
        while (in.position() < start + length) {
            int opcode = Byte.toUnsignedInt(in.get());
            switch (opcode) {
                case 18 -> constants.add(Byte.toUnsignedInt(in.get()));
                case 19, 20, 178, 179, 180, 181, 182, 183, 184, 187, 189, 192, 193 -> constants.add(next());
                case 185, 186, 197 -> {
                    constants.add(next());
                    skip(opcode == 197 ? 1 : 2);
                }
                case 170, 171 -> {
                    skip(((start - in.position()) & 3) + 4);
                    int first = in.getInt();
                    skip(opcode == 170 ? 4 * (in.getInt() - first + 1) : 8 * first);
                }
                case 196 -> skip(Byte.toUnsignedInt(in.get()) == 132 ? 4 : 2);
                case 16, 21, 22, 23, 24, 25, 54, 55, 56, 57, 58, 169, 188 -> skip(1);
                case 17, 132, 198, 199 -> skip(2);
                case 200, 201 -> skip(4);
                default -> skip(opcode >= 153 && opcode <= 168 ? 2 : 0);
            }
        }
    }

    private Member resolve(Declared member) {
        List<Integer> annotations = member.attributes().annotations();
        List<Integer> constants = new ArrayList<>(member.attributes().code());
        constants.add(member.descriptor());
        constants.addAll(annotations);
        return new Member(
                text(member.name()), member.modifiers(), references(annotations).texts(), references(constants));
    }

    private References references(List<Integer> constants) {
        References found = new References(new ArrayList<>(), new ArrayList<>());
        constants.forEach(index -> collect(index, found));
        return new References(
                found.texts().stream().distinct().toList(),
                found.uses().stream().distinct().toList());
    }

    private void collect(int index, References found) {
        Constant constant = pool.get(index);
        switch (constant.tag()) {
            case 1 -> found.texts().add(constant.text());
            case 7, 8, 16 -> collect(constant.first(), found);
            case 15 -> collect(constant.second(), found);
            case 9, 10, 11 -> {
                Constant member = pool.get(constant.second());
                Use use = new Use(className(constant.first()), text(member.first()), text(member.second()));
                found.uses().add(use);
                found.texts().addAll(List.of(use.owner(), use.name(), use.descriptor()));
            }
            case 17, 18 -> {
                bootstrapArguments.get(constant.first()).forEach(argument -> collect(argument, found));
                collect(pool.get(constant.second()).second(), found);
            }
            default -> {}
        }
    }

    private String className(int index) {
        return text(pool.get(index).first());
    }

    private String text(int index) {
        return pool.get(index).text();
    }

    private int next() {
        return Short.toUnsignedInt(in.getShort());
    }

    private List<Integer> nextList() {
        List<Integer> values = new ArrayList<>();
        repeat(() -> values.add(next()));
        return values;
    }

    /** Reads a count, and then that many items. */
    private void repeat(Runnable item) {
        for (int left = next(); left > 0; left--) {
            item.run();
        }
    }

    private void skip(int bytes) {
        in.position(in.position() + bytes);
    }
}
