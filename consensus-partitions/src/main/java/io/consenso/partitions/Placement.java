// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.partitions;

import io.consenso.Bytes;
import io.consenso.ForeignText;
import io.consenso.GroupIdentity;
import io.consenso.PeerId;
import io.consenso.Version;
import io.consenso.client.Client;
import io.consenso.partitions.internal.base.Identities;
import io.consenso.partitions.internal.base.Names;
import io.consenso.partitions.internal.base.Pictures;
import io.consenso.partitions.internal.base.Versions;
import io.consenso.partitions.proto.Picture;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Where the partitions are, as the leader of the directory has seen it a moment ago. Immutable. */
public final class Placement {
    private final Picture picture;
    private final List<Partition> partitions;
    private final Partition directory;
    private final List<Member> nodes;

    Placement(Names names, Picture picture) {
        this.picture = picture;
        List<PeerId> ids = picture.getNodesList().stream()
                .map(node -> PeerId.of(node.getEntry().getId()))
                .toList();
        int count = picture.getPartitionsCount();
        partitions = IntStream.range(0, count)
                .mapToObj(number -> new Partition(number, names.group(number, count), picture, ids))
                .toList();
        directory = new Partition(Names.DIRECTORY, names.directory(), picture, ids);
        Map<PeerId, Integer> copies = new HashMap<>();
        Map<PeerId, Integer> leaders = new HashMap<>();
        for (Partition partition : partitions) {
            partition.holders().forEach(holder -> copies.merge(holder, 1, Integer::sum));
            partition.leader().ifPresent(leader -> leaders.merge(leader, 1, Integer::sum));
        }
        nodes = IntStream.range(0, ids.size())
                .mapToObj(at -> new Member(
                        picture.getNodes(at),
                        copies.getOrDefault(ids.get(at), 0),
                        leaders.getOrDefault(ids.get(at), 0)))
                .toList();
    }

    /** Returns the partitions, by number. */
    public List<Partition> partitions() {
        return partitions;
    }

    /** Returns the partition that {@link PartitionCalls#of(Bytes)} calls for this key. */
    public Partition partitionOf(Bytes key) {
        return partitions.get(PartitionCalls.partitionOf(key, partitions.size()));
    }

    /** Does the same as {@link #partitionOf(Bytes)} with the key in UTF-8. */
    public Partition partitionOf(String key) {
        return partitionOf(Bytes.ofUtf8(key));
    }

    /** Returns the group of the directory. It has the number -1. */
    public Partition directory() {
        return directory;
    }

    /** Returns the nodes that are wanted or still hold a copy, sorted by id. */
    public List<Member> nodes() {
        return nodes;
    }

    /** Returns how many copies each partition should have. */
    public int copies() {
        return picture.getCopies();
    }

    /**
     * Returns the highest version that a partition or the directory has logged, and so the one that a build must support.
     */
    public Optional<Version> version() {
        return picture.hasVersion()
                ? Optional.of(Versions.decode(picture.getVersion().getLogged()))
                : Optional.empty();
    }

    /** Returns a line for operators that says why the version stays below that of the newest build, if it does. */
    public Optional<String> versionAdvice() {
        return Versions.heldBack(picture.getVersion());
    }

    /** Returns the name of the hash of {@link PartitionCalls#partitionOf}. */
    public String hash() {
        return ForeignText.line(picture.getLayout().getHash());
    }

    /** Returns whether all nodes answer, and all copies and leaders are ready and where they should be. */
    public boolean isSettled() {
        return picture.getSettled();
    }

    /** Returns whether the moves are {@linkplain Partitions#pauseMoves paused}. */
    public boolean areMovesPaused() {
        return picture.getPause().getPaused();
    }

    /** Returns lines for operators that say what the directory waits for, with the remedies. */
    public List<String> advice() {
        return picture.getAdviceList().stream().map(ForeignText::line).toList();
    }

    @Override
    public String toString() {
        return Stream.of(nodes, List.of(directory), partitions, advice())
                .flatMap(List::stream)
                .map(Object::toString)
                .collect(Collectors.joining("\n"));
    }

    /** One node. */
    public static final class Member {
        private final Picture.PlacedNode node;
        private final int copies;
        private final int leaders;

        private Member(Picture.PlacedNode node, int copies, int leaders) {
            this.node = node;
            this.copies = copies;
            this.leaders = leaders;
        }

        /** Returns the id. */
        public PeerId id() {
            return PeerId.of(node.getEntry().getId());
        }

        /** Returns the address of its transport, as the wanted members name it. */
        public String address() {
            return ForeignText.line(node.getEntry().getAddress());
        }

        /** Returns the zone, if it has reported one. */
        public Optional<String> zone() {
            return Optional.of(ForeignText.line(node.getEntry().getZone())).filter(zone -> !zone.isEmpty());
        }

        /** Returns whether it is among the wanted members. If not, it is being drained. */
        public boolean isWanted() {
            return node.getEntry().getWanted();
        }

        /** Returns whether it has not reported for six intervals. */
        public boolean isSilent() {
            return node.getSilent();
        }

        /** Returns how many partitions it holds. */
        public int copies() {
            return copies;
        }

        /** Returns the sum of the {@linkplain Partition#sizeBytes sizes} of its copies, or 0 if it reports none. */
        public long sizeBytes() {
            return node.getSizeBytes();
        }

        /** Returns roughly how many bytes its disk can take above the reserve, if it reports that. */
        public OptionalLong freeBytes() {
            return node.hasFreeBytes() ? OptionalLong.of(node.getFreeBytes()) : OptionalLong.empty();
        }

        /** Returns how many partitions it leads. */
        public int leaders() {
            return leaders;
        }

        @Override
        public String toString() {
            return id() + zone().map(zone -> " in " + zone).orElse("") + ": holds " + copies + ", leads " + leaders
                    + (isWanted() ? "" : ", not wanted") + (isSilent() ? ", silent" : "");
        }
    }

    /** One partition. Its lists are sorted by id. */
    public static final class Partition {
        private final int number;
        private final String group;
        private final Optional<GroupIdentity> identity;
        private final List<PeerId> holders;
        private final List<PeerId> wanted;
        private final List<PeerId> target;
        private final Optional<PeerId> leader;
        private final long sizeBytes;
        private final int missingCopies;

        private Partition(int number, String group, Picture picture, List<PeerId> ids) {
            Picture.PlacedPartition placed =
                    number == Names.DIRECTORY ? picture.getDirectory() : picture.getPartitions(number);
            sizeBytes = placed.getSizeBytes();
            missingCopies = Pictures.missingCopies(picture, number);
            this.number = number;
            this.group = group;
            identity = Optional.of(Identities.decode(placed.getIdentity())).filter(known -> known.groupId() != 0);
            holders = placed.getHoldersList().stream().map(ids::get).toList();
            wanted = placed.getWantedList().stream().map(ids::get).toList();
            target = placed.getTargetList().stream().map(ids::get).toList();
            leader = placed.hasLeader() ? Optional.of(ids.get(placed.getLeader())) : Optional.empty();
        }

        /** Returns the number. */
        public int number() {
            return number;
        }

        /** Returns the name of its group, for a {@link Client}, a backup or the command line. */
        public String group() {
            return group;
        }

        /** Returns the ids of its group and history, or empty until it is founded. */
        public Optional<GroupIdentity> identity() {
            return identity;
        }

        /** Returns the voters that it has committed. */
        public List<PeerId> holders() {
            return holders;
        }

        /** Returns the leader, unless none reports. */
        public Optional<PeerId> leader() {
            return leader;
        }

        /**
         * Returns roughly the size of its largest copy, without the log, or 0 if none reports a size. A state in memory
         * counts with its newest snapshot.
         */
        public long sizeBytes() {
            return sizeBytes;
        }

        /** Returns how many copies it lacks. A copy that has failed or is on a silent node counts as missing. */
        public int missingCopies() {
            return missingCopies;
        }

        /** Returns the nodes that receive a copy now. */
        public List<PeerId> joining() {
            return wanted.stream().filter(node -> !holders.contains(node)).toList();
        }

        /** Returns the holders that are being removed now. */
        public List<PeerId> leaving() {
            return holders.stream().filter(node -> !wanted.contains(node)).toList();
        }

        /** Returns the nodes that hold it after all planned moves. */
        public List<PeerId> target() {
            return target;
        }

        @Override
        public String toString() {
            return group + " on " + holders
                    + leader.map(node -> ", led by " + node).orElse("")
                    + (joining().isEmpty() ? "" : ", adds " + joining())
                    + (leaving().isEmpty() ? "" : ", removes " + leaving())
                    + (target.equals(holders) ? "" : ", moves to " + target);
        }
    }
}
