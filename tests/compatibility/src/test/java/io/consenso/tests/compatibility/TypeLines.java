// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import static java.util.stream.Collectors.joining;

import io.consenso.tests.compatibility.ApiList.Line;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import javax.lang.model.element.Element;
import javax.lang.model.element.ElementKind;
import javax.lang.model.element.ExecutableElement;
import javax.lang.model.element.Modifier;
import javax.lang.model.element.Name;
import javax.lang.model.element.Parameterizable;
import javax.lang.model.element.TypeElement;
import javax.lang.model.element.TypeParameterElement;
import javax.lang.model.element.VariableElement;
import javax.lang.model.type.ArrayType;
import javax.lang.model.type.DeclaredType;
import javax.lang.model.type.ExecutableType;
import javax.lang.model.type.TypeKind;
import javax.lang.model.type.TypeMirror;
import javax.lang.model.type.TypeVariable;
import javax.lang.model.type.WildcardType;
import javax.lang.model.util.Elements;
import javax.lang.model.util.Types;

/** Describes a type by the lines of an {@link ApiList}. */
final class TypeLines {
    private final Elements elements;
    private final Types types;

    TypeLines(Elements elements, Types types) {
        this.elements = elements;
        this.types = types;
    }

    static boolean isVisible(Element element) {
        return has(element, Modifier.PUBLIC) || has(element, Modifier.PROTECTED);
    }

    private static boolean has(Element element, Modifier modifier) {
        return element.getModifiers().contains(modifier);
    }

    List<Line> of(TypeElement type) {
        List<Line> lines = new ArrayList<>(List.of(declaration(type)));
        Map<TypeElement, TypeMirror> hierarchy = new LinkedHashMap<>();
        addWithSupertypes(type.asType(), hierarchy);
        hierarchy.entrySet().stream()
                .filter(above -> !above.getKey().equals(type) && isVisible(above.getKey()))
                .map(above -> "extends " + name(above.getValue()))
                .filter(line -> !line.equals("extends Object"))
                .sorted()
                .forEach(line -> lines.add(Line.parse(line)));
        addClosedSet(lines, "components", type.getRecordComponents().stream().map(Element::getSimpleName));
        addClosedSet(
                lines,
                "constants",
                type.getEnclosedElements().stream()
                        .filter(member -> member.getKind() == ElementKind.ENUM_CONSTANT)
                        .map(Element::getSimpleName));
        if (type.getKind() != ElementKind.ENUM) {
            addClosedSet(
                    lines,
                    "permits",
                    type.getPermittedSubclasses().stream()
                            .map(types::erasure)
                            .map(this::name)
                            .sorted());
        }
        members(type, hierarchy.keySet()).stream()
                .map(member -> member(type, member))
                .distinct()
                .sorted(Comparator.comparing(Line::signature))
                .forEach(lines::add);
        return lines;
    }

    private Line declaration(TypeElement type) {
        Set<String> modifiers = modifiers(type);
        if (type.getKind() == ElementKind.ENUM) {
            // The other modifiers depend on whether a constant has a body.
            modifiers.removeAll(Set.of("abstract", "sealed"));
            modifiers.add("final");
        }
        if (type.getKind().isInterface()) {
            modifiers.remove("abstract");
        }
        if (type.getKind() == ElementKind.INTERFACE && elements.isFunctionalInterface(type)) {
            modifiers.add("functional");
        }
        String variables =
                variables(type.getTypeParameters().stream().map(Element::asType).toList());
        return new Line(modifiers, (type.getKind().isInterface() ? "interface" : "class") + variables);
    }

    private static void addClosedSet(List<Line> lines, String word, Stream<? extends CharSequence> names) {
        String all = names.collect(joining(", "));
        if (!all.isEmpty()) {
            lines.add(Line.parse(word + " " + all));
        }
    }

    private void addWithSupertypes(TypeMirror type, Map<TypeElement, TypeMirror> hierarchy) {
        if (type.getKind() == TypeKind.ERROR) {
            throw new IllegalStateException(type + " is not on the class path");
        }
        hierarchy.putIfAbsent((TypeElement) types.asElement(type), type);
        types.directSupertypes(type).forEach(above -> addWithSupertypes(above, hierarchy));
    }

    /** Returns what a program can use or must implement. What the JDK implements follows from the supertypes. */
    private List<Element> members(TypeElement type, Set<TypeElement> hierarchy) {
        List<Element> all = hierarchy.stream()
                .<Element>flatMap(owner -> owner.getEnclosedElements().stream())
                .filter(member -> isMemberOf(type, member))
                .toList();
        return all.stream()
                .filter(member -> isVisible(member) || has(member, Modifier.ABSTRACT))
                .filter(member -> has(member, Modifier.ABSTRACT) || !isOfTheJdk(member))
                .filter(member -> !repeatsObject(type, member))
                .filter(member -> all.stream().noneMatch(other -> replaces(other, member, type)))
                .toList();
    }

    private static boolean isMemberOf(TypeElement type, Element member) {
        boolean isOwn = member.getEnclosingElement().equals(type);
        boolean isOfInterface = member.getEnclosingElement().getKind().isInterface();
        return switch (member.getKind()) {
            case CONSTRUCTOR -> isOwn;
            case METHOD -> isOwn || !(isOfInterface && has(member, Modifier.STATIC));
            case FIELD -> true;
            default -> false;
        };
    }

    private boolean isOfTheJdk(Element member) {
        return elements.getPackageOf(member).getQualifiedName().toString().startsWith("java.");
    }

    /** Every object has these methods. They matter only if a subclass must or cannot override them. */
    private static boolean repeatsObject(TypeElement type, Element member) {
        boolean bindsSubclasses = !has(type, Modifier.FINAL)
                && !member.getEnclosingElement().getKind().isInterface()
                && (has(member, Modifier.FINAL) || has(member, Modifier.ABSTRACT));
        return !bindsSubclasses
                && Set.of("equals(java.lang.Object)", "hashCode()", "toString()")
                        .contains(member.toString().replaceAll("@\\S+ ", ""));
    }

    private boolean replaces(Element other, Element member, TypeElement type) {
        if (other.equals(member) || !other.getSimpleName().equals(member.getSimpleName())) {
            return false;
        }
        return elements.hides(other, member)
                || (other instanceof ExecutableElement overrider
                        && member instanceof ExecutableElement overridden
                        && elements.overrides(overrider, overridden, type));
    }

    private Line member(TypeElement type, Element member) {
        TypeMirror seen = types.asMemberOf((DeclaredType) type.asType(), member);
        Set<String> modifiers = modifiers(member);
        if (!types.erasure(seen)
                .toString()
                .equals(types.erasure(member.asType()).toString())) {
            modifiers.add("erased");
        }
        if (member instanceof VariableElement field) {
            Object value = field.getConstantValue();
            String constant = value == null ? "" : " = " + elements.getConstantExpression(value);
            return new Line(modifiers, name(seen) + " " + field.getSimpleName() + constant);
        }
        ExecutableElement method = (ExecutableElement) member;
        if (has(type, Modifier.FINAL)) {
            modifiers.remove("final");
        }
        if (method.getDefaultValue() != null) {
            modifiers.remove("abstract");
        }
        return new Line(modifiers, signature(method, (ExecutableType) seen));
    }

    private String signature(ExecutableElement method, ExecutableType type) {
        String start = method.getKind() == ElementKind.CONSTRUCTOR
                ? "new"
                : name(type.getReturnType()) + " " + method.getSimpleName();
        String parameters = names(type.getParameterTypes(), ", ");
        String thrown = type.getThrownTypes().stream()
                .filter(this::isChecked)
                .map(this::name)
                .sorted()
                .collect(joining(", "));
        return (variables(type.getTypeVariables()) + " " + start).strip()
                + "(" + (method.isVarArgs() ? parameters.replaceAll("\\[]$", "...") : parameters) + ")"
                + (thrown.isEmpty() ? "" : " throws " + thrown);
    }

    private boolean isChecked(TypeMirror thrown) {
        return Stream.of("java.lang.RuntimeException", "java.lang.Error")
                .noneMatch(root ->
                        types.isSubtype(thrown, elements.getTypeElement(root).asType()));
    }

    private static Set<String> modifiers(Element element) {
        return new HashSet<>(
                element.getModifiers().stream().map(Modifier::toString).toList());
    }

    private String variables(List<? extends TypeMirror> variables) {
        return variables.isEmpty()
                ? ""
                : variables.stream()
                        .map(variable -> name(variable) + bound((TypeVariable) variable))
                        .collect(joining(", ", "<", ">"));
    }

    private String bound(TypeVariable variable) {
        String bounds = names(((TypeParameterElement) variable.asElement()).getBounds(), " & ");
        return bounds.isEmpty() || bounds.equals("Object") ? "" : " extends " + bounds;
    }

    private String names(List<? extends TypeMirror> all, String separator) {
        return all.stream().map(this::name).collect(joining(separator));
    }

    /** Leaves annotations out, and names a type variable by its position: T1 of a type, M1 of a method. */
    private String name(TypeMirror type) {
        return switch (type.getKind()) {
            case ARRAY -> name(((ArrayType) type).getComponentType()) + "[]";
            case DECLARED -> declaredName((DeclaredType) type);
            case TYPEVAR -> variableName((TypeParameterElement) types.asElement(type));
            case WILDCARD -> wildcardName((WildcardType) type);
            case ERROR -> throw new IllegalStateException(type + " is not on the class path");
            default -> type.getKind().name().toLowerCase(Locale.ROOT);
        };
    }

    private String declaredName(DeclaredType type) {
        String name = ((TypeElement) type.asElement()).getQualifiedName().toString();
        String arguments = names(type.getTypeArguments(), ", ");
        return name.replaceFirst("^java\\.lang\\.(?=[A-Z])", "") + (arguments.isEmpty() ? "" : "<" + arguments + ">");
    }

    private static String variableName(TypeParameterElement variable) {
        Parameterizable owner = (Parameterizable) variable.getGenericElement();
        List<Name> names =
                owner.getTypeParameters().stream().map(Element::getSimpleName).toList();
        return (owner instanceof TypeElement ? "T" : "M") + (names.indexOf(variable.getSimpleName()) + 1);
    }

    private String wildcardName(WildcardType type) {
        if (type.getSuperBound() != null) {
            return "? super " + name(type.getSuperBound());
        }
        return type.getExtendsBound() == null ? "?" : "? extends " + name(type.getExtendsBound());
    }
}
