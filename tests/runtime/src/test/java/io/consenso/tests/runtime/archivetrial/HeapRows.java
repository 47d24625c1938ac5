// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.archivetrial;

import io.consenso.Bytes;
import io.consenso.CommandContext;
import io.consenso.MigratingState;
import io.consenso.TypedStateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Runs the commands of {@link Chronicle} on a map in the heap. */
final class HeapRows extends TypedStateMachine<String, String, String, String> implements MigratingState {
    private final Chronicle chronicle;
    private final Runnable beforeConversion;
    private final Map<String, String> rows = new TreeMap<>();
    private final Map<String, String> converted = new TreeMap<>();
    private int version = 1;

    HeapRows(Chronicle chronicle, Runnable beforeConversion) {
        super(Chronicle.SCHEMA);
        this.chronicle = chronicle;
        this.beforeConversion = beforeConversion;
    }

    private Chronicle.Stored stored() {
        return new Chronicle.Stored(version, rows, (key, value) -> {
            converted.remove(key);
            value.ifPresentOrElse(text -> rows.put(key, text), () -> rows.remove(key));
        });
    }

    @Override
    protected String apply(String command, CommandContext<String, String> context) {
        return chronicle.apply(command, stored(), context);
    }

    @Override
    protected String answer(String query) {
        return chronicle.answer(stored());
    }

    @Override
    public void historyBegan(long timeMillis) {
        chronicle.historyBegan(stored());
    }

    @Override
    public Set<Integer> migrationVersions() {
        return Set.of(2, 3);
    }

    @Override
    public void migrationBegan(int to) {
        converted.clear();
    }

    @Override
    public Part planPart(int to, int rowsMax) {
        Map<String, String> part = new TreeMap<>();
        rows.forEach((key, value) -> {
            if (part.size() < rowsMax && !converted.containsKey(key)) {
                beforeConversion.run();
                part.put(key, Chronicle.convert(value, to));
            }
        });
        return new Part(Bytes.ofUtf8(lines(part)), part.size(), (long) rows.size() - converted.size() - part.size());
    }

    @Override
    public void applyPart(int to, Bytes changes) {
        parse(changes.toUtf8(), converted);
    }

    @Override
    public void versionRaised(int raised) {
        version = raised;
        rows.putAll(converted);
        converted.clear();
    }

    @Override
    public Snapshot snapshot() {
        return Bytes.ofUtf8(lines(rows) + ";" + lines(converted))::writeTo;
    }

    @Override
    public void restore(InputStream in) throws IOException {
        String[] sections = Bytes.readFrom(in).toUtf8().split(";", -1);
        rows.clear();
        converted.clear();
        parse(sections[0], rows);
        parse(sections[1], converted);
    }

    private static String lines(Map<String, String> source) {
        return source.entrySet().stream().map(row -> row + "\n").collect(Collectors.joining());
    }

    private static void parse(String lines, Map<String, String> target) {
        lines.lines().map(line -> line.split("=", -1)).forEach(row -> target.put(row[0], row[1]));
    }
}
