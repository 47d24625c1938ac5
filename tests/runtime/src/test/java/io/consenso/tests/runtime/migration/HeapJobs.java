// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.migration;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.MigratingState;
import io.consenso.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** The application of {@link Build} in the heap. */
final class HeapJobs implements StateMachine, MigratingState {
    private final Build build;
    private int version = 1;
    private Map<Long, String> jobs = new TreeMap<>();
    private Map<Long, String> converted = new TreeMap<>();
    private final Set<Long> toConvert = new TreeSet<>();
    private boolean isMigrating;

    HeapJobs(Build build) {
        this.build = build;
    }

    @Override
    public Bytes apply(Command command) {
        command.payload().toUtf8().lines().forEach(line -> {
            long id = store(jobs, line.endsWith("=") ? line : build.stored(line, version));
            if (isMigrating) {
                toConvert.add(id);
            }
        });
        return Bytes.ofLong(version);
    }

    private static long store(Map<Long, String> target, String line) {
        String[] fields = line.split("=", -1);
        long id = Long.parseLong(fields[0]);
        target.compute(id, (_, _) -> fields[1].isEmpty() ? null : fields[1]);
        return id;
    }

    @Override
    public Set<Integer> migrationVersions() {
        return build.migrations();
    }

    @Override
    public void migrationBegan(int to) {
        isMigrating = true;
        toConvert.addAll(jobs.keySet());
    }

    @Override
    public Part planPart(int to, int rowsMax) {
        List<String> lines = toConvert.stream()
                .limit(rowsMax)
                .map(id -> id + "=" + (jobs.containsKey(id) ? build.convert(jobs.get(id), to) : ""))
                .toList();
        return new Part(Bytes.ofUtf8(String.join("\n", lines)), lines.size(), toConvert.size() - lines.size());
    }

    @Override
    public void applyPart(int to, Bytes changes) {
        changes.toUtf8().lines().forEach(line -> toConvert.remove(store(converted, line)));
    }

    @Override
    public void versionRaised(int raised) {
        build.onVersion().run();
        version = raised;
        if (isMigrating) {
            jobs = converted;
            converted = new TreeMap<>();
            isMigrating = false;
        }
    }

    @Override
    public Bytes query(Bytes query) {
        return Bytes.ofUtf8(version + " " + jobs);
    }

    @Override
    public Snapshot snapshot() {
        String open = toConvert.stream().map(id -> id + "\n").collect(Collectors.joining());
        return Bytes.ofUtf8(lines(jobs) + (isMigrating ? ";" + lines(converted) + ";" + open : ""))::writeTo;
    }

    private static String lines(Map<Long, String> rows) {
        return rows.entrySet().stream().map(row -> row + "\n").collect(Collectors.joining());
    }

    @Override
    public void restore(InputStream in) throws IOException {
        String[] sections = Bytes.readFrom(in).toUtf8().split(";", -1);
        jobs.clear();
        converted.clear();
        toConvert.clear();
        sections[0].lines().forEach(line -> store(jobs, line));
        if (isMigrating) {
            sections[1].lines().forEach(line -> store(converted, line));
            sections[2].lines().forEach(id -> toConvert.add(Long.parseLong(id)));
        }
    }
}
