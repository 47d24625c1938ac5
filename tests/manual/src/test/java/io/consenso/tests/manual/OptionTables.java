// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.manual;

import static java.util.Map.entry;
import static java.util.stream.Collectors.toMap;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.coordination.agreement.Aggregation;
import io.consenso.coordination.agreement.Rounds;
import io.consenso.coordination.detector.FailureDetector;
import io.consenso.coordination.detector.HeartbeatDetector;
import io.consenso.runtime.NodeOptions;
import io.consenso.testkit.faults.FaultKind;
import io.consenso.testkit.faults.FaultOptions;
import io.consenso.tests.manual.Page.Row;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Compares tables of setters with classes of options. A documented default is right if passing it to the setter leaves
 * the default options unchanged. The default {@code none} means that the getter of the same name returns nothing.
 */
final class OptionTables {
    /** The arguments of factory methods, which the tables call "as given". */
    static final PeerId GIVEN_PEER = PeerId.of("a");

    static final int GIVEN_NUMBER = 1;
    static final InetSocketAddress OWN_ADDRESS = InetSocketAddress.createUnresolved("127.0.0.1", 7001);

    private static final Map<String, Object> WORDS = Map.ofEntries(
            entry("true", true),
            entry("false", false),
            entry("unlimited", Long.MAX_VALUE),
            entry("a third of the heap", Runtime.getRuntime().maxMemory() / 3),
            entry("below the limit of open files", NodeOptions.defaults().connectionsMax()),
            entry("own address", OWN_ADDRESS),
            entry("HeartbeatDetector", (Supplier<FailureDetector>) () -> new HeartbeatDetector(Duration.ofSeconds(1))),
            entry("minimum()", Aggregation.minimum()),
            entry("Rounds.defaults()", Rounds.defaults()),
            entry("Bytes.EMPTY", Bytes.EMPTY),
            entry("all", EnumSet.allOf(FaultKind.class)),
            entry("no kinds", Set.of()),
            entry("any kind", FaultKind.CRASH),
            entry("its own", FaultOptions.everything(1).weights().get(FaultKind.CRASH)));
    private static final List<Object> NOTHING =
            List.of(Optional.empty(), OptionalDouble.empty(), OptionalLong.empty(), List.of());

    private OptionTables() {}

    /** Returns the differences between the page and these default options. */
    static List<String> problems(Page page, List<Object> defaults) {
        Map<String, Setter> missing = new TreeMap<>();
        defaults.forEach(options -> missing.putAll(setters(options)));
        List<String> problems = new ArrayList<>();
        for (Row row : page.rows("setter")) {
            String name = row.cell("setter").replaceFirst("\\(.*", "");
            String qualified = name.contains(".") ? name : row.heading() + "." + name;
            Setter setter = missing.remove(qualified);
            if (setter == null) {
                problems.add(qualified + " is no setter, or has two rows");
            } else {
                setter.difference(row).ifPresent(difference -> problems.add(qualified + " " + difference));
            }
        }
        missing.keySet().forEach(name -> problems.add(name + " has no row"));
        return problems;
    }

    /** Returns the methods of a builder or of immutable options that change a setting. */
    static List<Method> settersOf(Class<?> type) {
        return instanceMethods(type)
                .filter(method -> method.getReturnType() == type)
                .toList();
    }

    private static Stream<Method> instanceMethods(Class<?> type) {
        return Stream.of(type.getDeclaredMethods())
                .filter(method ->
                        Modifier.isPublic(method.getModifiers()) && !Modifier.isStatic(method.getModifiers()));
    }

    /**
     * Throws if a setter is overloaded, because a row could then describe only one of them. An overload that takes the
     * same value as text does not count.
     */
    private static Map<String, Setter> setters(Object options) {
        Class<?> type = options.getClass();
        return Stream.concat(Stream.of(type), Stream.of(type.getClasses()).filter(OptionTables::isBuilder))
                .flatMap(owner -> settersOf(owner).stream())
                .collect(toMap(
                        method -> type.getSimpleName() + "." + method.getName(),
                        method -> new Setter(options, method),
                        OptionTables::withoutText));
    }

    private static Setter withoutText(Setter one, Setter other) {
        if (takesText(one) == takesText(other)) {
            throw new IllegalStateException(one.method() + " is overloaded");
        }
        return takesText(one) ? other : one;
    }

    private static boolean takesText(Setter setter) {
        return List.of(setter.method().getParameterTypes()).equals(List.of(String.class));
    }

    private static boolean isBuilder(Class<?> type) {
        return type.getSimpleName().equals("Builder");
    }

    /** Returns the results of all getters. */
    private static Map<String, Object> values(Object options) throws ReflectiveOperationException {
        Map<String, Object> values = new TreeMap<>();
        for (Method method : instanceMethods(options.getClass()).toList()) {
            if (method.getParameterCount() == 0
                    && method.getReturnType() != options.getClass()
                    && !Set.of("toBuilder", "toString", "hashCode").contains(method.getName())) {
                values.put(method.getName(), comparable(method.invoke(options)));
            }
        }
        return values;
    }

    private static Object comparable(Object value) {
        if (value instanceof Supplier<?> supplier) {
            return supplier.get().getClass();
        }
        return value instanceof Aggregation ? value.toString() : value;
    }

    private record Setter(Object defaults, Method method) {
        Optional<String> difference(Row row) {
            String signature = row.cell("setter");
            if (method.getParameterCount() != (signature.endsWith("()") ? 0 : signature.split(",", -1).length)) {
                return Optional.of("has " + method.getParameterCount() + " parameters");
            }
            String wrong = "does not have the default " + row.cell("default");
            try {
                return hasDefault(row.cell("default"))
                        ? Optional.empty()
                        : Optional.of(wrong + ": " + values(defaults));
            } catch (ReflectiveOperationException | IllegalArgumentException e) {
                return Optional.of(wrong + ": " + (e.getCause() == null ? e : e.getCause()));
            }
        }

        private boolean hasDefault(String text) throws ReflectiveOperationException {
            Map<String, Object> values = values(defaults);
            if (method.getParameterCount() == 0) {
                return text.equals("off") && !values(call()).equals(values);
            }
            if (text.equals("none")) {
                String getter = method.getName().replaceFirst("^with", "");
                return values.entrySet().stream()
                        .anyMatch(
                                value -> value.getKey().equalsIgnoreCase(getter) && NOTHING.contains(value.getValue()));
            }
            String[] parts = text.split("; ", -1);
            if (parts.length != method.getParameterCount()) {
                return false;
            }
            Object[] arguments = new Object[parts.length];
            for (int i = 0; i < parts.length; i++) {
                arguments[i] = argument(parts[i], method.getParameterTypes()[i]);
            }
            return values(call(arguments)).equals(values);
        }

        private static Object argument(String text, Class<?> type) {
            if (type == String.class) {
                return text;
            } else if (text.equals("as given")) {
                return type == PeerId.class ? GIVEN_PEER : GIVEN_NUMBER;
            }
            return WORDS.containsKey(text) ? WORDS.get(text) : Quantity.parse(text, type);
        }

        private Object call(Object... arguments) throws ReflectiveOperationException {
            if (!isBuilder(method.getDeclaringClass())) {
                return method.invoke(defaults, arguments);
            }
            Object builder = defaults.getClass().getMethod("toBuilder").invoke(defaults);
            return builder.getClass().getMethod("build").invoke(method.invoke(builder, arguments));
        }
    }
}
