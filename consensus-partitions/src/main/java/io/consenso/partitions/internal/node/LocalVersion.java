// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.partitions.internal.node;

import io.consenso.ForeignText;
import io.consenso.Version;
import io.consenso.internal.version.VersionCeiling;
import io.consenso.partitions.internal.base.Names;
import io.consenso.partitions.internal.base.Settings;
import io.consenso.partitions.internal.base.Versions;
import io.consenso.partitions.proto.NodeVersion;
import io.consenso.partitions.proto.Reply;
import io.consenso.partitions.proto.SetVersion;
import io.consenso.runtime.NodeAccess;
import io.consenso.runtime.ReplicaOptions;
import java.util.List;
import java.util.Optional;

/** Reports the versions of this node, and hands the ceiling in the replies of the directory to its copies. Thread-safe. */
final class LocalVersion {
    private final ReplicaOptions options;
    private final Version build;
    private final VersionCeiling partitions;
    private final VersionCeiling directory;
    private final List<Runnable> registrations;

    /** Limits the copies that start from now on. */
    LocalVersion(Settings settings, NodeAccess access) {
        options = settings.replicas();
        build = new Version(options.libraryVersion(), options.version());
        Names names = settings.names();
        partitions = new VersionCeiling(group -> names.parse(group).isPresent());
        directory = new VersionCeiling(names.directory()::equals);
        // A new directory must work before it can hear the nodes. A new partition waits, to begin at their version.
        directory.raise(Versions.OLDEST);
        onNoLeader();
        registrations = List.of(access.limitVersions(partitions), access.limitVersions(directory));
    }

    NodeVersion describe() {
        return NodeVersion.newBuilder()
                .setBuild(Versions.encode(build))
                .setLogged(Versions.encode(partitions.logged().union(directory.logged())))
                .setManual(!options.autoRaiseVersion())
                .build();
    }

    void onReply(Reply reply) {
        SetVersion set = reply.getVersion();
        if (set.hasCeiling() || !reply.hasVersion()) {
            // This build would halt in a new partition that began below its oldest version.
            Version limit = Versions.decode(set.getCeiling()).union(new Version(1, options.oldestVersion()));
            partitions.raise(limit);
            directory.raise(limit);
        }
        setObstacle(reply.hasVersion() ? obstacle(set) : Optional.of("the leader of the directory runs Consenso 0.4"));
    }

    private Optional<String> obstacle(SetVersion set) {
        if (!set.getObstacle().isEmpty()) {
            return Optional.of(ForeignText.line(set.getObstacle()));
        }
        // The first replies after a restart still describe the former build of this node.
        return set.hasCeiling() && Versions.decode(set.getNewestBuild()).equals(build)
                ? Optional.empty()
                : Optional.of("the directory does not know all builds yet");
    }

    void onNoLeader() {
        setObstacle(Optional.of("the directory does not answer"));
    }

    private void setObstacle(Optional<String> reason) {
        partitions.setObstacle(reason);
        directory.setObstacle(reason);
    }

    void close() {
        registrations.forEach(Runnable::run);
    }
}
