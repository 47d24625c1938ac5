// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.benchmark;

import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.stream.Collectors;

/** Draws one line for each system over the number of requests in flight. Both axes are logarithmic. */
final class Plot {
    private static final int WIDTH = 750;
    private static final int HEIGHT = 400;
    private static final int LEFT = 70;
    private static final int RIGHT = 180;
    private static final int TOP = 40;
    private static final int BOTTOM = 40;
    private static final List<String> COLOURS =
            List.of("#d62728", "#ff7f0e", "#1f77b4", "#2ca02c", "#9467bd", "#8c564b", "#e377c2", "#7f7f7f", "#bbbbbb");

    private final String title;
    private final Map<String, NavigableMap<Integer, Double>> lines;
    private final double left;
    private final double right;
    private final double low;
    private final double high;
    private final StringBuilder svg = new StringBuilder();

    private Plot(String title, Map<String, NavigableMap<Integer, Double>> lines) {
        this.title = title;
        this.lines = lines;
        left = lines.values().stream().mapToInt(NavigableMap::firstKey).min().orElse(1);
        right = Math.max(
                2 * left,
                lines.values().stream().mapToInt(NavigableMap::lastKey).max().orElse(1));
        List<Double> values = lines.values().stream()
                .map(NavigableMap::values)
                .flatMap(Collection::stream)
                .filter(value -> value > 0)
                .sorted()
                .toList();
        low = values.isEmpty() ? 1 : powerOfTen(values.getFirst());
        high = values.isEmpty() ? 10 : 10 * powerOfTen(values.getLast());
    }

    /**
     * Returns an SVG picture.
     *
     * @param lines for each system its values by the number of requests in flight; none is empty
     */
    static String svg(String title, Map<String, NavigableMap<Integer, Double>> lines) {
        return new Plot(title, lines).draw();
    }

    private static double powerOfTen(double value) {
        return Math.pow(10, Math.floor(Math.log10(value)));
    }

    private String draw() {
        add(
                "<svg xmlns='http://www.w3.org/2000/svg' width='%d' height='%d' font-family='sans-serif' font-size='12'>",
                WIDTH, HEIGHT);
        add("<rect width='100%%' height='100%%' fill='white'/>");
        text(LEFT, TOP - 18, "start", title);
        for (double value = low; value <= high * 1.001; value *= 10) {
            add("<path d='M%d %.1fH%d' stroke='#ddd'/>", LEFT, y(value), WIDTH - RIGHT);
            text(LEFT - 8, y(value) + 4, "end", String.format(Locale.ROOT, value < 1 ? "%.2f" : "%,.0f", value));
        }
        lines.values().stream()
                .flatMap(line -> line.keySet().stream())
                .distinct()
                .forEach(inFlight -> text(x(inFlight), HEIGHT - BOTTOM + 18, "middle", String.valueOf(inFlight)));
        int number = 0;
        for (Map.Entry<String, NavigableMap<Integer, Double>> line : lines.entrySet()) {
            draw(line.getKey(), line.getValue(), COLOURS.get(number % COLOURS.size()), TOP + 10 + 18 * number);
            number++;
        }
        return svg.append("</svg>\n").toString();
    }

    private void draw(String system, NavigableMap<Integer, Double> line, String colour, int legend) {
        String points = line.entrySet().stream()
                .filter(point -> point.getValue() > 0)
                .map(point -> String.format(Locale.ROOT, "%.1f,%.1f", x(point.getKey()), y(point.getValue())))
                .collect(Collectors.joining(" "));
        add("<polyline points='%s' fill='none' stroke='%s' stroke-width='2'/>", points, colour);
        add("<rect x='%d' y='%d' width='12' height='4' fill='%s'/>", WIDTH - RIGHT + 14, legend - 6, colour);
        text(WIDTH - RIGHT + 32, legend, "start", system);
    }

    private double x(double inFlight) {
        return LEFT + (WIDTH - LEFT - RIGHT) * Math.log(inFlight / left) / Math.log(right / left);
    }

    private double y(double value) {
        return HEIGHT - BOTTOM - (HEIGHT - TOP - BOTTOM) * Math.log(value / low) / Math.log(high / low);
    }

    private void text(double x, double y, String anchor, String text) {
        add("<text x='%.1f' y='%.1f' text-anchor='%s'>%s</text>", x, y, anchor, text);
    }

    @SuppressWarnings("AnnotateFormatMethod") // the lab does not depend on the annotations of Error Prone
    private void add(String format, Object... arguments) {
        svg.append(String.format(Locale.ROOT, format, arguments)).append('\n');
    }
}
