// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.codecs;

import com.fasterxml.jackson.annotation.JsonValue;
import io.consenso.Bytes;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.Month;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.UUID;

/** A value with every kind of field that JSON supports. */
record Everything(
        String text,
        Numbers numbers,
        Times times,
        Containers containers,
        List<Shape> shapes,
        Result<Shape> result,
        Id id,
        UUID uuid,
        Bytes bytes) {
    static final String PINNED = """
            {"bytes":"+/8=",\
            "containers":{"byColor":{"GREEN":2,"RED":1},"byDay":{"2026-01-02":["a","b"]},"byId":{"k":true},\
            "byNumber":{"10":"ten","9":null},"count":0,"list":["b",null,"a"],"none":[],\
            "sets":[["a","b","c"],["d"]],"shapes":[["Color","RED"],{"@type":"Circle","radius":1},{"@type":"Dot"}],\
            "some":["x","y"]},\
            "id":"k",\
            "numbers":{"big":"-12345678901234567890","boxed":0,"count":-9223372036854775808,"letter":"I",\
            "money":"12.50","ratios":[2.0E23,1.0E-5,0.1,"NaN","-Infinity"],"share":1.1,"zero":-0.0},\
            "result":{"@type":"Ok","value":{"@type":"Box","content":{"@type":"Circle","radius":2}}},\
            "shapes":[{"@type":"Square","side":3},["Color","GREEN"]],\
            "text":"\\"\\\\/\\n\\u001f\\ud800<\u00e4\ud83d\ude00",\
            "times":{"date":"2026-01-02","day":"FRIDAY","duration":"PT-0.5S","instant":"2026-01-02T03:04:05.000000006Z",\
            "local":"2026-01-02T03:04","month":"JANUARY","monthDay":"--01-02","offset":"2026-01-02T03:04+05:30",\
            "offsetTime":"03:04+05:30","period":"P1M","time":"03:04","year":"5","yearMonth":"+10000-01",\
            "zoned":"2026-01-02T03:04+01:00[Europe/Berlin]","zones":["Europe/Berlin","+05:30"]},\
            "uuid":"00000000-0000-0001-0000-000000000002"}""";

    sealed interface Shape {}

    sealed interface Cornered extends Shape {}

    record Circle(int radius) implements Shape {
        public boolean isRound() {
            return true;
        }

        public int getRadius() {
            return -radius;
        }

        public int getDiameter() {
            return 2 * radius;
        }
    }

    record Dot() implements Shape {}

    record Square(int side) implements Cornered {}

    record Box(Shape content) implements Cornered, Shape {}

    enum Color implements Shape {
        RED,
        GREEN {
            @Override
            public String toString() {
                return "green";
            }
        }
    }

    sealed interface Result<T> {}

    record Ok<T>(T value) implements Result<T> {}

    record Failed<T>(String reason) implements Result<T> {}

    record Id(@JsonValue String value) {}

    record Numbers(
            long count,
            Integer boxed,
            char letter,
            float share,
            double zero,
            List<Double> ratios,
            BigDecimal money,
            BigInteger big) {}

    record Times(
            Instant instant,
            Duration duration,
            Period period,
            LocalDate date,
            LocalTime time,
            LocalDateTime local,
            OffsetDateTime offset,
            OffsetTime offsetTime,
            ZonedDateTime zoned,
            List<ZoneId> zones,
            Year year,
            YearMonth yearMonth,
            MonthDay monthDay,
            Month month,
            DayOfWeek day) {}

    record Containers(
            Set<Set<String>> sets,
            Set<Shape> shapes,
            List<Optional<String>> list,
            List<String> none,
            Optional<Set<String>> some,
            OptionalInt count,
            Map<Color, Integer> byColor,
            Map<Integer, String> byNumber,
            Map<LocalDate, Set<String>> byDay,
            Map<Id, Boolean> byId) {}

    static Everything create(boolean isReversed) {
        return new Everything(
                "\"\\/\n\u001f\ud800<\u00e4\ud83d\ude00",
                new Numbers(
                        Long.MIN_VALUE,
                        0,
                        'I',
                        1.1f,
                        -0.0,
                        List.of(Double.parseDouble("2e23"), 1e-5, 0.1, Double.NaN, Double.NEGATIVE_INFINITY),
                        new BigDecimal("12.50"),
                        new BigInteger("-12345678901234567890")),
                createTimes(),
                createContainers(isReversed),
                List.of(new Square(3), Color.GREEN),
                new Ok<>(new Box(new Circle(2))),
                new Id("k"),
                new UUID(1, 2),
                Bytes.of((byte) 0xfb, (byte) 0xff));
    }

    private static Times createTimes() {
        LocalDateTime local = LocalDateTime.of(2026, 1, 2, 3, 4);
        ZoneOffset offset = ZoneOffset.ofHoursMinutes(5, 30);
        ZoneId zone = ZoneId.of("Europe/Berlin");
        return new Times(
                Instant.parse("2026-01-02T03:04:05.000000006Z"),
                Duration.ofMillis(-500),
                Period.ofMonths(1),
                local.toLocalDate(),
                local.toLocalTime(),
                local,
                local.atOffset(offset),
                local.toLocalTime().atOffset(offset),
                local.atZone(zone),
                List.of(zone, offset),
                Year.of(5),
                YearMonth.of(10_000, 1),
                MonthDay.of(1, 2),
                Month.JANUARY,
                DayOfWeek.FRIDAY);
    }

    private static Containers createContainers(boolean isReversed) {
        Map<Integer, String> byNumber = new LinkedHashMap<>();
        set(isReversed, List.of(9, 10)).forEach(key -> byNumber.put(key, key == 10 ? "ten" : null));
        return new Containers(
                set(isReversed, List.of(Set.of("d"), set(isReversed, List.of("a", "b", "c")))),
                new HashSet<>(List.of(new Dot(), new Circle(1), Color.RED)),
                List.of(Optional.of("b"), Optional.empty(), Optional.of("a")),
                List.of(),
                Optional.of(set(isReversed, List.of("x", "y"))),
                OptionalInt.of(0),
                Map.of(Color.RED, 1, Color.GREEN, 2),
                byNumber,
                Map.of(LocalDate.of(2026, 1, 2), set(isReversed, List.of("a", "b"))),
                Map.of(new Id("k"), true));
    }

    private static <T> Set<T> set(boolean isReversed, List<T> elements) {
        List<T> ordered = new ArrayList<>(elements);
        if (isReversed) {
            Collections.reverse(ordered);
        }
        return new LinkedHashSet<>(ordered);
    }
}
