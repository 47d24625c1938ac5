// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.thread;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds out whether a cgroup of Linux limits the CPU time of this process. The number of available processors does not
 * show that, because the JVM rounds a quota up to whole processors.
 *
 * @param root the root of the file system
 */
public record CpuQuota(Path root) {
    /** A line of mountinfo: the mounted cgroup, the mount point, the version, and the controllers. */
    private static final Pattern MOUNT = Pattern.compile("(?:\\S+ ){3}(/\\S*) /(\\S*) .* - cgroup(2?) \\S+ (\\S+)");

    private static final Pattern QUOTA = Pattern.compile("\\d+( \\d+)?");

    /** Returns whether the cgroup, or one of its visible parents, has a quota. False if that cannot be read. */
    public boolean exists() {
        List<String> groups = lines(root.resolve("proc/self/cgroup"));
        for (String line : lines(root.resolve("proc/self/mountinfo"))) {
            Matcher mount = MOUNT.matcher(line);
            if (line.contains(" - cgroup") && mount.matches() && groups.stream().anyMatch(own -> limits(mount, own))) {
                return true;
            }
        }
        return false;
    }

    /** @param group a line such as {@code 0::/path} for version 2, or {@code 3:cpu,cpuacct:/path} for version 1 */
    private boolean limits(Matcher mount, String group) {
        String[] fields = group.split(":", 3);
        boolean isVersion2 = !mount.group(3).isEmpty();
        if (fields.length < 3 || !(isVersion2 ? fields[1].isEmpty() : hasCpu(fields[1]) && hasCpu(mount.group(4)))) {
            return false;
        }
        try {
            Path top = root.resolve(mount.group(2)).normalize();
            Path below = Path.of(mount.group(1)).relativize(Path.of(fields[2]));
            return hasQuota(top.resolve(below).normalize(), top, isVersion2 ? "cpu.max" : "cpu.cfs_quota_us");
        } catch (IllegalArgumentException _) {
            return false;
        }
    }

    private static boolean hasCpu(String controllers) {
        return List.of(controllers.split(",", -1)).contains("cpu");
    }

    private static boolean hasQuota(Path own, Path top, String file) {
        for (Path group = own; group != null && group.startsWith(top); group = group.getParent()) {
            if (lines(group.resolve(file)).stream().anyMatch(QUOTA.asMatchPredicate())) {
                return true;
            }
        }
        return false;
    }

    private static List<String> lines(Path file) {
        try {
            return Files.readAllLines(file, StandardCharsets.ISO_8859_1);
        } catch (IOException _) {
            return List.of();
        }
    }
}
