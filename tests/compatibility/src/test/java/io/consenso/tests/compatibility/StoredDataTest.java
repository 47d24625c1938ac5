// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.opentest4j.TestAbortedException;

/** Opens what the released builds have stored, checks every value, writes some more, restarts and checks again. */
class StoredDataTest {
    private static final String PROMISE =
            "Promise 2: what a released build has stored opens, whole, in every later build, unchanged or through a "
                    + "tested migration.";

    /** The checks mostly wait for elections and leases, so several run at once. */
    private static final int THREADS = 8;

    @TempDir
    Path directory;

    @Test
    void noSampleIsMissing() throws IOException {
        List<Sample> samples = Sample.all();
        assertThat(samples.stream().collect(Collectors.groupingBy(Sample::release, Collectors.counting())))
                .as(PROMISE + " The number of samples of each release")
                .isEqualTo(Map.of(
                        "0.1", 12L, "0.2", 20L, "0.3", 36L, "0.4", 54L, "0.5", 68L, "0.6", 68L, "0.7", 80L, "0.8",
                        116L));
        try (Stream<Path> files = Files.walk(Releases.ROOT)) {
            assertThat(files.filter(file -> file.toString().endsWith(Sample.SUFFIX)))
                    .as(PROMISE + " The archives and their checksums")
                    .containsExactlyInAnyOrderElementsOf(
                            samples.stream().map(Sample::archive).toList());
        }
    }

    /** With {@code -Dconsenso.sample=TEXT}, opens only the samples that have this text in their name. */
    @TestFactory
    @Tag("process")
    List<DynamicTest> opensWhole() throws IOException {
        List<DynamicTest> tests = new ArrayList<>();
        ExecutorService threads = Executors.newFixedThreadPool(THREADS);
        for (Sample sample : Sample.all()) {
            if (sample.toString().contains(System.getProperty("consenso.sample", ""))) {
                Future<?> check = threads.submit(() -> check(sample));
                tests.add(DynamicTest.dynamicTest(sample.toString(), () -> report(sample, check)));
            }
        }
        threads.shutdown();
        assertThat(tests).as("the selected samples").isNotEmpty();
        return tests;
    }

    private static void report(Sample sample, Future<?> check) throws InterruptedException {
        try {
            check.get(10, TimeUnit.MINUTES);
        } catch (ExecutionException | TimeoutException e) {
            Throwable failure = e;
            while (failure.getCause() != null && isWrapper(failure)) {
                failure = failure.getCause();
            }
            if (failure instanceof TestAbortedException skipped) {
                throw skipped;
            }
            throw new AssertionError(PROMISE + " The sample " + sample + " does not: " + failure, failure);
        }
    }

    private static boolean isWrapper(Throwable failure) {
        return failure instanceof ExecutionException
                || failure instanceof CompletionException
                || failure instanceof InvocationTargetException;
    }

    private Sample check(Sample sample) throws Exception {
        Path unpacked = unpack(sample);
        Expected expected = new Expected(unpacked);
        switch (sample.name().split("-", -1)[0]) {
            case "ledger" -> new LedgerCheck(unpacked, expected).checkDirectories();
            case "backup" -> new LedgerCheck(unpacked, expected).checkBackup();
            case "coordination" -> new CoordinationCheck(unpacked, expected).check();
            case "lock" -> LockServiceCheck.check(unpacked, expected);
            case "shedlock" -> ShedLockCheck.check(unpacked, expected);
            case "accounts" -> AccountsCheck.check(unpacked, expected);
            case "parcels" -> {
                ParcelsCheck.check(unpacked, expected);
                if (expected.find("sealed").isPresent()) {
                    ParcelsCheck.checkSeals(unpack(sample), expected);
                }
            }
            case "fees" -> FeesCheck.check(unpacked, expected);
            case "timers" -> FeesCheck.checkOldTimer(unpacked, expected);
            case "imported" -> ImportCheck.check(unpacked, expected);
            case "diverged" -> DivergenceCheck.check(unpacked, expected);
            case "archive" -> ArchiveCheck.check(unpacked, expected);
            case "histories" -> {
                new LedgerCheck(unpacked, expected).checkDirectories();
                new HistoriesCheck(unpack(sample), expected).check();
            }
            case "keys" ->
                new PaymentsCheck(unpacked, expected)
                        .checkKeys(sample.release().equals("0.7") ? "$idempotency-queue" : "$idempotency-expiry");
            case "erased" -> new PaymentsCheck(unpacked, expected).checkErasure();
            case "standbys" -> {
                new LedgerCheck(unpacked, expected).checkDirectories();
                StandbysCheck.check(unpack(sample), expected);
            }
            case "takeover" -> {
                new LedgerCheck(unpacked, expected).checkDirectories();
                new HistoriesCheck(unpack(sample), expected).check();
                new TakeOverCheck(unpack(sample), expected)
                        .check(!sample.release().equals("0.7"));
            }
            case "etcd" -> {
                StorageCheck.checkAll(unpacked, expected);
                EtcdCheck.check(unpack(sample), expected);
            }
            case "migration" -> PartCounterCheck.check(unpacked, expected);
            case "partitions" -> PartitionsCheck.check(unpacked, expected);
            case "kv" -> {
                StorageCheck.checkAll(unpacked, expected);
                // The example gets directories that nothing has opened before.
                new KeyValueCheck(unpack(sample), expected).check();
            }
            default -> throw new AssertionError("no check knows this kind of sample");
        }
        assertThat(expected.unread()).as("the values that no check has read").isEmpty();
        return sample;
    }

    private Path unpack(Sample sample) throws Exception {
        Path unpacked = Files.createTempDirectory(directory, sample.name());
        sample.unpack(unpacked);
        return unpacked;
    }
}
