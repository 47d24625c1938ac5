// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd.server;

import com.google.protobuf.Message;
import io.consenso.Bytes;
import io.consenso.GroupIdentity;
import io.consenso.PeerId;
import io.consenso.examples.etcd.store.EtcdError;
import io.consenso.examples.etcd.store.Reads;
import io.consenso.runtime.Replica;
import io.etcd.jetcd.api.Member;
import io.etcd.jetcd.api.MemberListResponse;
import io.etcd.jetcd.api.ResponseHeader;
import io.etcd.jetcd.api.StatusResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Stream;

/** What a member says about itself and its group. Thread-safe. */
final class Cluster {
    /** Kubernetes asks for the progress of its watches, and then serves lists from its cache, from 3.5.13 on. */
    private static final String ETCD_VERSION = "3.5.21";

    private final Replica replica;
    private final Path data;
    private final long self;

    Cluster(Replica replica, Path data) {
        this.replica = replica;
        this.data = data;
        self = id(replica.node().self());
    }

    private static long id(PeerId peer) {
        return UUID.nameUUIDFromBytes(Bytes.ofUtf8(peer.value()).toArray()).getMostSignificantBits();
    }

    boolean hasLeader() {
        return replica.status().leader().isPresent();
    }

    /** Adds the ids and the term to a header with a revision. */
    ResponseHeader complete(ResponseHeader header) {
        return header.toBuilder()
                .setClusterId(replica.identity().map(GroupIdentity::groupId).orElse(0L))
                .setMemberId(self)
                .setRaftTerm(replica.status().epoch())
                .build();
    }

    /** Completes the header of a response. It is the first field of each. */
    @SuppressWarnings("unchecked") // a builder makes messages of its own class
    <T extends Message> T completeHeaderOf(T response) {
        var field = response.getDescriptorForType().findFieldByNumber(1);
        return response.getField(field) instanceof ResponseHeader header
                ? (T) response.toBuilder().setField(field, complete(header)).build()
                : response;
    }

    MemberListResponse members(Reads reads) {
        var membership = replica.status().membership();
        MemberListResponse.Builder response = MemberListResponse.newBuilder();
        Stream.concat(membership.voters().stream(), membership.learners().stream())
                .sorted((one, other) -> Long.compareUnsigned(id(one), id(other)))
                .forEach(peer -> response.addMembers(reads.member(peer.value())
                        .map(Member::toBuilder)
                        .orElseGet(Member::newBuilder)
                        .setID(id(peer))
                        .setName(peer.value())
                        .setIsLearner(!membership.isVoter(peer))));
        return response.build();
    }

    StatusResponse status(Reads reads) {
        var status = replica.status();
        long bytes = bytesOnDisk();
        StatusResponse.Builder response = StatusResponse.newBuilder()
                .setHeader(reads.header())
                .setVersion(ETCD_VERSION)
                .setDbSize(bytes)
                .setDbSizeInUse(bytes)
                .setLeader(status.leader().map(Cluster::id).orElse(0L))
                .setRaftIndex(status.commitIndex())
                .setRaftAppliedIndex(status.appliedIndex())
                .setRaftTerm(status.epoch())
                .setIsLearner(!status.membership().isVoter(replica.node().self()));
        if (status.leader().isEmpty()) {
            response.addErrors(EtcdError.NO_LEADER.status().getDescription());
        }
        replica.health().problem().ifPresent(response::addErrors);
        return response.build();
    }

    /** Counts a file once, however many snapshots link to it. */
    private long bytesOnDisk() {
        Map<Object, Long> sizes = new HashMap<>();
        try {
            Files.walkFileTree(data.toRealPath(), new SimpleFileVisitor<Path>() {
                @Override
                public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                    sizes.put(Objects.requireNonNullElse(attributes.fileKey(), file), attributes.size());
                    return FileVisitResult.CONTINUE;
                }

                @Override
                public FileVisitResult visitFileFailed(Path file, IOException deletedMeanwhile) {
                    return FileVisitResult.CONTINUE;
                }
            });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return sizes.values().stream().mapToLong(Long::longValue).sum();
    }
}
