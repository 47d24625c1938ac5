// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.history.store;

import io.consenso.ForeignText;
import io.consenso.Quantities;
import io.consenso.spi.Entry;
import java.io.IOException;
import java.time.Clock;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A place in a history, as a user names it: an index, a log time, or the end. An unused limit is {@code Long.MAX_VALUE}. */
public record Moment(long index, long timeMillis) {
    public static final Moment LATEST = new Moment(Long.MAX_VALUE, Long.MAX_VALUE);

    private static final DateTimeFormatter FORMAT =
            new DateTimeFormatterBuilder().appendInstant(3).toFormatter(Locale.ROOT);
    private static final Pattern TIME = Pattern.compile(
            "(?:(\\d{4}-\\d\\d-\\d\\d)[Tt ]?)?(\\d\\d?:\\d\\d(?::\\d\\d(?:[.,]\\d{1,9})?)?)? ?([Zz]|UTC|utc|GMT|[+-][\\d:]+)?");

    public static Moment ofIndex(long index) {
        return new Moment(index, Long.MAX_VALUE);
    }

    public static Moment ofTime(long timeMillis) {
        return new Moment(Long.MAX_VALUE, timeMillis);
    }

    /** Returns the time of this machine. */
    static long nowMillis() {
        return Clock.systemUTC().millis();
    }

    /** Parses with the clock and the time zone of this machine. */
    public static Moment parse(String text) {
        return parse(text, Clock.system(ZoneId.systemDefault()));
    }

    /**
     * Parses an index, {@code latest}, an age such as {@code 10m ago}, or a time. A time without an offset is in the zone of
     * the clock, and one without a date is today. Throws {@link IllegalArgumentException} for anything else.
     */
    public static Moment parse(String text, Clock clock) {
        String moment = text.strip();
        try {
            Matcher time = TIME.matcher(moment);
            if (moment.equalsIgnoreCase("latest")) {
                return LATEST;
            } else if (moment.matches("\\d{1,18}")) {
                return ofIndex(Long.parseLong(moment));
            } else if (time.matches() && (time.group(1) != null || time.group(2) != null)) {
                return ofTime(instant(time, clock).toEpochMilli());
            }
            String age = moment.replaceFirst(" ago$", "")
                    .replaceAll(" ?(?=[smhd])(?:(s)econd|(m)inute|(h)our|(d)ay)s?", "$1$2$3$4");
            return ofTime(clock.millis() - Quantities.parseDuration(age).toMillis());
        } catch (DateTimeException e) {
            throw new IllegalArgumentException(ForeignText.quoted(text) + " is not a valid time: " + e.getMessage(), e);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    ForeignText.quoted(text)
                            + " is neither an index nor a time such as 2027-01-31T14:05:00Z, '2027-01-31 14:05' or '10m ago'",
                    e);
        }
    }

    private static Instant instant(Matcher time, Clock clock) {
        ZoneId zone = time.group(3) == null
                ? clock.getZone()
                : ZoneId.of(time.group(3).toUpperCase(Locale.ROOT));
        LocalDate day = time.group(1) == null ? LocalDate.now(clock.withZone(zone)) : LocalDate.parse(time.group(1));
        String hour = Objects.requireNonNullElse(time.group(2), "00:00").replace(',', '.');
        LocalDateTime local = day.atTime(LocalTime.parse(hour.charAt(1) == ':' ? "0" + hour : hour));
        if (zone.getRules().getValidOffsets(local).size() != 1) {
            throw new DateTimeException("the clocks of " + zone + " change then; add an offset, such as +01:00");
        }
        return local.atZone(zone).toInstant();
    }

    /** Returns a time as all commands print it: in UTC, with milliseconds. */
    public static String format(long timeMillis) {
        return FORMAT.format(Instant.ofEpochMilli(timeMillis));
    }

    public boolean isIndex() {
        return index != Long.MAX_VALUE;
    }

    public boolean isTime() {
        return timeMillis != Long.MAX_VALUE;
    }

    /** Returns the last entry that the state of this moment contains. If the archive lacks it, throws and names the nearest. */
    public LogPoint lastEntryIn(ArchivedHistory history) throws IOException {
        return isTime() ? TimeSearch.lastEntry(history, this) : history.locate(this);
    }

    /** Returns whether the log time of a history ends before this time, but an entry was appended after it. */
    public boolean precedesLastChangeOf(ArchivedHistory history) throws IOException {
        return TimeSearch.beforeLastChange(history, this).isPresent();
    }

    /** Returns whether this moment includes the entry after a point, as far as that entry alone tells. */
    public boolean includesNext(LogPoint point, Entry next) throws IOException {
        return includes(point.next(next)) && point.appendedMillis(next).orElse(0) <= timeMillis;
    }

    /** Returns whether this moment includes a snapshot. An archive can show that one with an earlier log time is too late. */
    public boolean includesSnapshot(RecordedHistory.Snapshot snapshot) throws IOException {
        LogPoint point = new LogPoint(snapshot.index(), snapshot.timeMillis());
        return includes(point)
                && !(isTime()
                        && snapshot instanceof Manifest archived
                        && (SnapshotChoice.isReplaceable(archived, this)
                                || TimeSearch.isTooLate(archived.history(), this, point)));
    }

    /** Returns whether neither the index nor the log time of a point is after this moment. */
    public boolean includes(LogPoint point) {
        return point.index() <= index && point.timeMillis() <= timeMillis;
    }

    @Override
    public String toString() {
        if (isIndex()) {
            return "entry " + index;
        }
        return isTime() ? format(timeMillis) : "the latest moment";
    }
}
