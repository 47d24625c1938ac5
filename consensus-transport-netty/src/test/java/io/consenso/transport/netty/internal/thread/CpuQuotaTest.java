// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.thread;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Uses a directory in place of the root of the file system. */
class CpuQuotaTest {
    @TempDir
    Path root;

    private void write(String file, String line) throws IOException {
        Files.createDirectories(root.resolve(file).getParent());
        Files.writeString(root.resolve(file), line + "\n");
    }

    private void mountVersion2(String own) throws IOException {
        write("proc/self/mountinfo", "29 1 0:26 / /sys/fs/cgroup rw,nosuid shared:4 - cgroup2 cgroup2 rw,nsdelegate");
        write("proc/self/cgroup", "0::" + own);
    }

    @ParameterizedTest
    @CsvSource({
        "/, '', 50000 100000, true",
        "/, '', max 100000, false",
        "/pods/a, pods/a/, 200000 100000, true",
        "/pods/a, pods/, 50000 100000, true",
        "/pods/a, pods/b/, 50000 100000, false",
        "/pods/a, ../, 50000 100000, false"
    })
    void version2(String own, String limited, String limit, boolean exists) throws IOException {
        mountVersion2(own);
        write("sys/fs/cgroup/pods/a/cpu.max", "max 100000");
        write("sys/fs/cgroup/" + limited + "cpu.max", limit);
        assertThat(new CpuQuota(root).exists()).isEqualTo(exists);
    }

    @ParameterizedTest
    @CsvSource({
        "/, pods/a/, 50000, true",
        "/, pods/a/, -1, false",
        "/, pods/, 50000, true",
        "/, other/, 50000, false",
        "/pods/a, '', 50000, true",
        "/pods/b, '', 50000, false"
    })
    void version1(String mounted, String limited, String limit, boolean exists) throws IOException {
        write(
                "proc/self/mountinfo",
                "30 29 0:27 / /sys/fs/cgroup/cpuset rw - cgroup cgroup rw,cpuset\n31 29 0:28 " + mounted
                        + " /sys/fs/cgroup/cpu,cpuacct ro master:9 - cgroup cgroup rw,cpu,cpuacct");
        write("proc/self/cgroup", "4:cpuset:/other\n3:cpu,cpuacct:/pods/a\n0::/other");
        write("sys/fs/cgroup/cpu,cpuacct/" + limited + "cpu.cfs_quota_us", limit);
        assertThat(new CpuQuota(root).exists()).isEqualTo(exists);
    }
}
