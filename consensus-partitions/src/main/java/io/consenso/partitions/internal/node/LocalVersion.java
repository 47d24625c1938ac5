// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.partitions.internal.node;

import io.consenso.ForeignText;
import io.consenso.Version;
import io.consenso.internal.version.VersionCeiling;
import io.consenso.partitions.internal.base.Settings;
import io.consenso.partitions.internal.base.Versions;
import io.consenso.partitions.proto.NodeVersion;
import io.consenso.partitions.proto.Reply;
import io.consenso.partitions.proto.SetVersion;
import io.consenso.runtime.internal.wire.Format;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Reports the versions of this node, and limits its copies to the ceiling in the last reply of the directory. The lane of the
 * channel passes in the replies; any thread may call the other methods.
 */
final class LocalVersion implements VersionCeiling {
    private static final SetVersion NO_LEADER =
            SetVersion.newBuilder().setObstacle("the directory does not answer").build();

    private final Settings settings;
    private final Version build;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private final AtomicReference<Version> logged = new AtomicReference<>(Version.FIRST);
    private volatile SetVersion set = NO_LEADER;

    LocalVersion(Settings settings) {
        this.settings = settings;
        build = new Version(
                settings.replicas().libraryVersion(), settings.replicas().version());
    }

    NodeVersion describe() {
        return NodeVersion.newBuilder()
                .setBuild(Versions.encode(build))
                .setLogged(Versions.encode(logged()))
                .setManual(!settings.replicas().autoRaiseVersion())
                .build();
    }

    /** Returns the highest version that a copy has had in this process, or {@link Version#FIRST} if none has started. */
    private Version logged() {
        return Objects.requireNonNull(logged.get());
    }

    void onReply(Reply reply) {
        SetVersion before = set;
        set = reply.getVersion();
        if (!set.getCeiling().equals(before.getCeiling())) {
            listeners.forEach(Runnable::run);
        }
    }

    void onNoLeader() {
        set = NO_LEADER;
    }

    @Override
    public boolean covers(String group) {
        return group.equals(settings.names().directory())
                || settings.names().parse(group).isPresent();
    }

    @Override
    public Version limit(String group) {
        SetVersion now = set;
        if (now.hasCeiling()) {
            // This build would halt in a new partition that began below its oldest version.
            return Versions.decode(now.getCeiling())
                    .union(new Version(1, settings.replicas().oldestVersion()));
        }
        // A new directory must work before it can hear the nodes. A new partition waits, to begin at their version.
        return group.equals(settings.names().directory()) ? Format.FLOOR : Version.FIRST;
    }

    @Override
    public Optional<String> obstacle() {
        SetVersion now = set;
        if (!now.getObstacle().isEmpty()) {
            return Optional.of(ForeignText.line(now.getObstacle()));
        }
        // The first replies after a restart still describe the former build of this node.
        return now.hasCeiling() && Versions.decode(now.getNewestBuild()).equals(build)
                ? Optional.empty()
                : Optional.of("the directory does not know all builds yet");
    }

    @Override
    public void onLogged(Version version) {
        if (!logged().includes(version)) {
            logged.accumulateAndGet(version, Version::union);
        }
    }

    @Override
    public List<Runnable> listeners() {
        return listeners;
    }
}
