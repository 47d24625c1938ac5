// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.archivetrial;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.runtime.internal.history.store.Archive;
import io.consenso.runtime.internal.history.store.ArchivedHistory;
import io.consenso.runtime.internal.history.store.Moment;
import io.consenso.runtime.internal.history.store.RestorableRange;
import io.consenso.runtime.internal.history.store.Verification;
import io.consenso.spi.ArchiveStore;
import io.consenso.tests.fixtures.MemoryArchiveStore;
import io.consenso.tests.runtime.archivetrial.Chronicle.State;
import io.consenso.tests.runtime.fixture.Protocol;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** One run: a group archives under faults, loses all disks, is restored to a random moment, and does the same again. */
public final class ArchiveTrial {
    private final Setting setting;

    private ArchiveTrial(Setting setting) {
        this.setting = setting;
    }

    /** Runs a seed, and returns how often each fault and case has occurred. Throws {@link AssertionError} if it fails. */
    public static Map<String, Long> run(Protocol protocol, long seed) {
        var setting = new Setting(seed, new Chronicle(), new SplittableRandom(seed), new TreeMap<>());
        try {
            new ArchiveTrial(setting).runHistories(protocol);
        } catch (IOException | RuntimeException | AssertionError e) {
            throw new AssertionError(protocol + " with -Dconsenso.seed=" + seed + ": " + e.getMessage(), e);
        }
        return setting.cases();
    }

    /** Runs one history that begins with the gap of a new leader, and returns its cases. */
    static Map<String, Long> runWithLaggingLeader(Protocol protocol, long seed) throws IOException {
        var setting = new Setting(seed, new Chronicle(), new SplittableRandom(seed), new TreeMap<>());
        try (var group = new ArchivingGroup(setting, protocol, new MemoryArchiveStore(), 1)) {
            group.found();
            group.electLaggingMember();
            new ArchiveTrial(setting).runAndCheck(group, new MemoryArchiveStore());
        }
        return setting.cases();
    }

    private void runHistories(Protocol protocol) throws IOException {
        var store = new MemoryArchiveStore();
        PastHistory first;
        try (var group = new ArchivingGroup(setting, protocol, new MemoryArchiveStore(), 1)) {
            group.found();
            first = runAndCheck(group, store);
        }
        var both = new MemoryArchiveStore();
        PastHistory second;
        try (var group = new ArchivingGroup(setting, setting.anyProtocol(), store, 2)) {
            group.startFrom(new Restore(setting, store, first, anyMoment(first, ranges(store, first)), ""));
            second = runAndCheck(group, both);
        }
        List<RestorableRange> left = ranges(both, first);
        requireCovered(first, left, second.endMillis());
        restore(both, first, anyMoment(first, left));
        restore(both, first, Moment.LATEST);
        setting.countIf(setting.chronicle().firedTimers() > 0, "fired timer");
    }

    private PastHistory runAndCheck(ArchivingGroup group, MemoryArchiveStore store) throws IOException {
        PastHistory past = group.run(store);
        assertThat(setting.chronicle().mistakes()).isEmpty();
        List<RestorableRange> ranges = ranges(store, past);
        requireCovered(past, ranges, past.endMillis());
        new Restore(setting, store, past, Moment.LATEST, "").check();
        restore(
                store,
                past,
                Moment.ofIndex(Math.max(1, ranges.getFirst().first().index())));
        for (int i = 0; i < 4; i++) {
            restore(store, past, anyMoment(past, ranges));
        }
        List<Long> migrating = past.migrating().stream()
                .filter(index -> contains(ranges, index))
                .toList();
        if (!migrating.isEmpty()) {
            restore(store, past, Moment.ofIndex(setting.any(migrating)));
            setting.count("restore within a migration");
        }
        for (RestorableRange range : ranges) {
            requireRefusal(store, past, ranges, range.last().index());
        }
        for (MemoryArchiveStore copy : group.archive.earlierCopies()) {
            checkEarlier(copy, past);
        }
        return past;
    }

    /** Each entry within the retention must be restorable, except in the gaps that the reference names. */
    private void requireCovered(PastHistory past, List<RestorableRange> ranges, long nowMillis) {
        long oldest = past.at(Moment.ofTime(nowMillis - setting.retention().toMillis()))
                .index();
        List<PastHistory.Gap> skipped = gapsOfNewLeaders(past, ranges);
        LongStream missing = LongStream.rangeClosed(Math.max(past.firstIndex(), oldest), past.lastIndex())
                .filter(index -> !past.gap().contains(index) && !contains(ranges, index))
                .filter(index -> skipped.stream().noneMatch(gap -> gap.contains(index)));
        assertThat(missing.findFirst())
                .as("the first entry that %s lacks; it has %s", past.identity(), ranges)
                .isEmpty();
        setting.countIf(!skipped.isEmpty(), "gap of a new leader");
        setting.countIf(ranges.getFirst().first().index() > past.firstIndex(), "expired log");
        setting.countIf(
                ranges.size() > 1
                        && past.gap().contains(ranges.getFirst().last().index() + 1),
                "gap");
    }

    /** A leader that has caught up from a snapshot beyond the end of the archive does not wait for the backlog of others. */
    private static List<PastHistory.Gap> gapsOfNewLeaders(PastHistory past, List<RestorableRange> ranges) {
        return IntStream.range(1, ranges.size())
                .mapToObj(i -> new PastHistory.Gap(
                        ranges.get(i - 1).last().index(), ranges.get(i).first().index()))
                .filter(gap -> past.gapsOfNewLeaders().stream()
                        .anyMatch(named -> named.after() <= gap.after()
                                && gap.after() < named.before()
                                && named.before() <= gap.before()))
                .toList();
    }

    private void requireRefusal(ArchiveStore store, PastHistory past, List<RestorableRange> ranges, long last) {
        if (!contains(ranges, last + 1)) {
            assertThatThrownBy(() -> restore(store, past, Moment.ofIndex(last + 1)))
                    .hasMessageContaining("can be restored is entry " + last + " ");
        }
    }

    /** In the middle of the faults, the archive may be behind or have an open gap. But all that it offers must be right. */
    private void checkEarlier(ArchiveStore copy, PastHistory past) throws IOException {
        ArchivedHistory history = new Archive(copy).history(Setting.GROUP, past.identity());
        Verification.Report report = Verification.of(history);
        assertThat(report.problems()).allMatch(problem -> problem.contains("can be restored"));
        if (report.problems().isEmpty()) {
            long completeMillis = history.completeUntilMillis();
            boolean isIdle = completeMillis > history.end().timeMillis();
            restore(copy, past, isIdle ? Moment.ofTime(completeMillis) : anyMoment(past, report.ranges()));
            setting.count("restore of an earlier copy");
        }
    }

    /** Draws an index, or a time that is often that of a command or just before it. */
    private Moment anyMoment(PastHistory past, List<RestorableRange> ranges) {
        RestorableRange range = setting.any(ranges);
        RandomGenerator random = setting.random();
        Moment index = Moment.ofIndex(
                random.nextLong(Math.max(1, range.first().index()), range.last().index() + 1));
        State state = past.at(index);
        long millis = state.timeMillis() + setting.any(List.of(-1, 0, random.nextInt(500)));
        boolean isWithin = !state.before().isEmpty()
                && range.first().timeMillis() <= millis
                && millis < range.last().timeMillis();
        return isWithin && random.nextInt(3) > 0 ? Moment.ofTime(millis) : index;
    }

    private void restore(ArchiveStore store, PastHistory past, Moment moment) {
        new Restore(setting, store, past, moment, past.identity().toString()).check();
    }

    private static List<RestorableRange> ranges(ArchiveStore store, PastHistory past) throws IOException {
        Verification.Report report = Verification.of(new Archive(store).history(Setting.GROUP, past.identity()));
        assertThat(report.problems()).as("the problems of %s", past.identity()).isEmpty();
        return report.ranges();
    }

    private static boolean contains(List<RestorableRange> ranges, long index) {
        return ranges.stream()
                .anyMatch(range ->
                        range.first().index() <= index && index <= range.last().index());
    }
}
