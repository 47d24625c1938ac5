// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.json;

import io.consenso.Bytes;
import io.consenso.CodecException;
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
import java.time.format.DateTimeFormatter;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.function.Function;

/** How a type is stored as a string, both as a value and as the key of a map. The defaults of the libraries differ. */
public record TextForm<T>(Class<T> type, Function<T, String> format, Function<String, T> parse) {
    /** Arithmetic on a number such as 1e999999999 would exhaust the heap of every replica. */
    private static final int DIGITS_MAX = 1_000;

    /** Leaves room for a sign, a point, leading zeros and an exponent. */
    private static final int NUMBER_LENGTH_MAX = 2 * DIGITS_MAX + 10;

    /** {@code YearMonth} cannot parse its own text after the year 9999. */
    private static final DateTimeFormatter YEAR_MONTH = DateTimeFormatter.ofPattern("uuuu-MM", Locale.ROOT);

    public static final List<TextForm<?>> ALL = List.of(
            new TextForm<>(
                    Bytes.class,
                    bytes -> Base64.getEncoder().encodeToString(bytes.toArray()),
                    text -> Bytes.wrap(Base64.getDecoder().decode(text))),
            new TextForm<>(BigDecimal.class, number -> bounded(number).toString(), TextForm::decimal),
            new TextForm<>(
                    BigInteger.class,
                    number -> bounded(new BigDecimal(number)).toString(),
                    text -> bounded(new BigDecimal(new BigInteger(digits(text))))
                            .toBigInteger()),
            new TextForm<>(YearMonth.class, YEAR_MONTH::format, YearMonth::parse),
            plain(Year.class, text -> Year.of(Integer.parseInt(text))),
            plain(UUID.class, UUID::fromString),
            plain(Instant.class, Instant::parse),
            plain(Duration.class, Duration::parse),
            plain(Period.class, Period::parse),
            plain(LocalDate.class, LocalDate::parse),
            plain(LocalTime.class, LocalTime::parse),
            plain(LocalDateTime.class, LocalDateTime::parse),
            plain(OffsetTime.class, OffsetTime::parse),
            plain(OffsetDateTime.class, OffsetDateTime::parse),
            plain(ZonedDateTime.class, ZonedDateTime::parse),
            plain(MonthDay.class, MonthDay::parse),
            plain(Month.class, Month::valueOf),
            plain(DayOfWeek.class, DayOfWeek::valueOf),
            plain(ZoneOffset.class, ZoneOffset::of),
            plain(ZoneId.class, ZoneId::of));

    /** These types are strings only as keys. */
    public static final List<TextForm<?>> INTEGER_KEYS = List.of(
            plain(Byte.class, Byte::valueOf),
            plain(Short.class, Short::valueOf),
            plain(Integer.class, Integer::valueOf),
            plain(Long.class, Long::valueOf));

    /** Reads the key of a map. Only one spelling is valid, because "01" would overwrite the entry of "1". */
    public T parseKey(String text) {
        T key = parse.apply(text);
        // New rules of a zone can change the spelling of a stored time.
        if (type != ZonedDateTime.class && !format.apply(key).equals(text)) {
            throw new CodecException("a key is not in the standard form of " + type.getSimpleName());
        }
        return key;
    }

    static boolean covers(Class<?> type) {
        return ALL.stream().anyMatch(form -> form.type() == type);
    }

    /** Returns whether a number of JSON is read like a string. */
    public boolean isNumber() {
        return Number.class.isAssignableFrom(type);
    }

    private static <T> TextForm<T> plain(Class<T> type, Function<String, T> parse) {
        return new TextForm<>(type, Object::toString, parse);
    }

    private static BigDecimal decimal(String text) {
        return bounded(new BigDecimal(digits(text)));
    }

    private static String digits(String text) {
        if (text.length() > NUMBER_LENGTH_MAX) {
            throw tooLong();
        }
        return text;
    }

    private static BigDecimal bounded(BigDecimal number) {
        if (number.precision() > DIGITS_MAX || number.scale() > DIGITS_MAX || number.scale() < -DIGITS_MAX) {
            throw tooLong();
        }
        return number;
    }

    private static CodecException tooLong() {
        return new CodecException("the precision or the scale of a number is above " + DIGITS_MAX);
    }
}
