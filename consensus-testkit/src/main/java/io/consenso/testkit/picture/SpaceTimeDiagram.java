// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.picture;

import io.consenso.testkit.trace.Trace;
import io.consenso.testkit.trace.TraceEvent;
import io.consenso.testkit.trace.TraceEvent.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongFunction;

/**
 * Draws a recorded {@link Trace}: nodes as vertical life lines with their roles, messages as arrows, and crashes, cuts,
 * commits, faults and requests of clients. The same trace gives the same bytes.
 *
 * <pre>{@code
 * SpaceTimeDiagram.of(trace).title("seed 7").writeHtml(Path.of("target/seed-7.html"));
 * }</pre>
 *
 * <p>Time runs downwards. Times with many events are stretched and times without events are shortened; the left margin
 * shows the time. By default, heartbeats and greetings are hidden unless there are few. Of a long run only the end
 * before a failure is drawn, or the beginning if nothing failed.
 *
 * <p>Not thread-safe.
 */
public final class SpaceTimeDiagram {
    private static final int MESSAGES_GOOD = 220;
    private static final int CHATTER_GOOD = 12;
    private static final int SPACING_MIN = 100;
    /** The width of a screen of 1440 pixels without the map and the scroll bar. */
    private static final double PAGE_WIDTH = 1_330;
    /** Browsers are slow with more. */
    private static final int DRAWN_MAX = 3_500;

    private final List<TraceEvent> events;
    private final Set<String> hidden = new TreeSet<>();
    private String title = "What happened";
    private String replay = "";
    private long fromNanos = -1;
    private long toNanos = -1;
    private long originNanos;
    private double spacing;
    private LongFunction<String> epochs = Long::toString;
    private boolean isSifted;
    private int thinned = 1;

    private SpaceTimeDiagram(List<TraceEvent> events) {
        this.events = events;
    }

    /** Creates a diagram of the events recorded so far. It is empty if the trace does not record. */
    public static SpaceTimeDiagram of(Trace trace) {
        return new SpaceTimeDiagram(trace.recorded());
    }

    /** Sets the title. */
    public SpaceTimeDiagram title(String text) {
        title = text;
        return this;
    }

    /** Sets the command that repeats the run. */
    public SpaceTimeDiagram replay(String command) {
        replay = command;
        return this;
    }

    /** Sets the virtual time to draw. Throws {@link IllegalArgumentException} if {@code from} is after {@code to}. */
    public SpaceTimeDiagram window(Duration from, Duration to) {
        if (from.isNegative() || from.compareTo(to) > 0) {
            throw new IllegalArgumentException("from " + from + " to " + to);
        }
        fromNanos = from.toNanos();
        toNanos = to.toNanos();
        return this;
    }

    /** Draws the time around this point in virtual time. */
    public SpaceTimeDiagram around(Duration moment, Duration before, Duration after) {
        Duration from = moment.minus(before);
        return window(from.isNegative() ? Duration.ZERO : from, moment.plus(after));
    }

    /** Shows times relative to this point in virtual time. Arguments of other methods remain virtual times. */
    public SpaceTimeDiagram countFrom(Duration moment) {
        originNanos = moment.toNanos();
        return this;
    }

    /** Sets the distance of life lines in pixels. Throws {@link IllegalArgumentException} below 100. */
    public SpaceTimeDiagram spacing(int pixels) {
        if (pixels < SPACING_MIN) {
            throw new IllegalArgumentException("life lines " + pixels + " pixels apart");
        }
        spacing = pixels;
        return this;
    }

    /** Sets how epochs are written. Default: as numbers. */
    public SpaceTimeDiagram epochs(LongFunction<String> words) {
        epochs = words;
        return this;
    }

    /** Hides messages whose label begins with one of these names, instead of those that are hidden by default. */
    public SpaceTimeDiagram hide(String... names) {
        isSifted = true;
        hidden.addAll(List.of(names));
        return this;
    }

    /** Returns the diagram as SVG with a legend and without hidden messages. */
    public String toSvg() {
        Drawing drawing = drawing(Double.MAX_VALUE);
        List<String> lines = new ArrayList<>(notes(drawing.scene()));
        if (!replay.isEmpty()) {
            lines.add("Replay: " + replay);
        }
        return new Page(drawing, title, lines).svg();
    }

    /** Returns the diagram as a self-contained HTML page, on which readers can show hidden messages. */
    public String toHtml() {
        Drawing drawing = drawing(PAGE_WIDTH);
        return new Page(drawing, title, notes(drawing.scene())).html(replay);
    }

    /** Writes {@link #toSvg()} and returns the file. Creates its directory. */
    public Path writeSvg(Path file) throws IOException {
        return write(file, toSvg());
    }

    /** Writes {@link #toHtml()} and returns the file. Creates its directory. */
    public Path writeHtml(Path file) throws IOException {
        return write(file, toHtml());
    }

    private static Path write(Path file, String content) throws IOException {
        Path folder = file.toAbsolutePath().getParent();
        if (folder != null) {
            Files.createDirectories(folder);
        }
        return Files.writeString(file, content);
    }

    private Drawing drawing(double widthMax) {
        Set<String> names = isSifted ? hidden : chatter();
        long[] window =
                fromNanos < 0 ? window(names) : new long[] {fromNanos, Math.max(fromNanos, Math.min(toNanos, last()))};
        Scene scene = SceneBuilder.build(counted(), window[0] - originNanos, window[1] - originNanos, epochs);
        thinned = every(scene.messages());
        return new Drawing(thin(scene), names, spacing, widthMax);
    }

    private List<TraceEvent> counted() {
        return events.stream().map(this::counted).toList();
    }

    private TraceEvent counted(TraceEvent event) {
        return new TraceEvent(
                event.sequence(),
                event.nanos() - originNanos,
                event.kind(),
                event.node(),
                event.peer(),
                event.text(),
                event.number(),
                event.id(),
                event.since() - originNanos);
    }

    /** Returns the kinds of messages that are hidden by default: heartbeats and greetings, unless there are few. */
    private Set<String> chatter() {
        Set<String> names = new TreeSet<>();
        int count = 0;
        for (TraceEvent event : events) {
            if (event.kind() == Kind.SENT && isChatter(name(event))) {
                names.add(name(event));
                count++;
            }
        }
        return count > CHATTER_GOOD ? names : Set.of();
    }

    private static boolean isChatter(String name) {
        return name.contains("Heartbeat") || name.startsWith("Hello");
    }

    private long[] window(Set<String> without) {
        List<Long> sent = new ArrayList<>();
        TraceEvent failure = null;
        for (TraceEvent event : events) {
            if (event.kind() == Kind.SENT && !without.contains(name(event))) {
                sent.add(event.nanos());
            } else if (event.kind() == Kind.FAILURE && failure == null) {
                failure = event;
            }
        }
        long last = last();
        return failure == null ? beginning(sent, last) : before(failure, sent, last);
    }

    private long[] beginning(List<Long> sent, long last) {
        long first = events.isEmpty() ? 0 : events.getFirst().nanos();
        return new long[] {first, sent.size() <= MESSAGES_GOOD ? last : sent.get(MESSAGES_GOOD)};
    }

    private static long[] before(TraceEvent failure, List<Long> sent, long last) {
        int at = 0;
        while (at < sent.size() && sent.get(at) <= failure.nanos()) {
            at++;
        }
        int first = at - MESSAGES_GOOD;
        int end = at + MESSAGES_GOOD / 10;
        return new long[] {
            first < 0 ? 0 : sent.get(first), end < sent.size() ? sent.get(end) : Math.max(last, failure.nanos())
        };
    }

    private static String name(TraceEvent event) {
        int space = event.text().indexOf(' ');
        return space < 0 ? event.text() : event.text().substring(0, space);
    }

    /** Removes some of the frequent elements if there are too many. */
    private static Scene thin(Scene scene) {
        return new Scene(
                scene.from(),
                scene.to(),
                scene.nodes(),
                some(scene.messages(), every(scene.messages())),
                scene.bands(),
                scene.spans(),
                thinMarks(scene.marks()),
                some(scene.operations(), every(scene.operations())),
                scene.faults(),
                scene.cuts());
    }

    private static List<Scene.Mark> thinMarks(List<Scene.Mark> marks) {
        List<Scene.Mark> frequent =
                marks.stream().filter(SpaceTimeDiagram::isFrequent).toList();
        int every = every(frequent);
        List<Scene.Mark> kept = new ArrayList<>();
        int seen = 0;
        for (Scene.Mark mark : marks) {
            if (!isFrequent(mark) || seen++ % every == 0) {
                kept.add(mark);
            }
        }
        return kept;
    }

    private static boolean isFrequent(Scene.Mark mark) {
        return switch (mark.sign()) {
            case COMMITTED, APPLIED, DURABLE -> true;
            default -> false;
        };
    }

    private static <T> List<T> some(List<T> all, int every) {
        List<T> some = new ArrayList<>();
        for (int i = 0; i < all.size(); i += every) {
            some.add(all.get(i));
        }
        return some;
    }

    private static int every(List<?> all) {
        return all.isEmpty() ? 1 : 1 + (all.size() - 1) / DRAWN_MAX;
    }

    private List<String> notes(Scene scene) {
        String window = "Virtual time " + Times.seconds(scene.from()) + " s to " + Times.seconds(scene.to()) + " s";
        String part = last() <= scene.to() + originNanos ? "" : " of a run of " + Times.seconds(last()) + " s";
        return List.of(window + part + (thinned == 1 ? "" : "; only one of " + thinned + " messages is drawn"));
    }

    private long last() {
        return events.isEmpty() ? 0 : events.getLast().nanos();
    }
}
