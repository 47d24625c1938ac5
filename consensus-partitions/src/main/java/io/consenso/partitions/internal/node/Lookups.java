// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.partitions.internal.node;

import io.consenso.PeerId;
import io.consenso.Status;
import io.consenso.partitions.internal.base.Channel;
import io.consenso.partitions.internal.base.Names;
import io.consenso.partitions.internal.directory.Controller;
import io.consenso.partitions.internal.directory.DirectoryMachine;
import io.consenso.partitions.proto.Located;
import io.consenso.partitions.proto.Lookup;
import io.consenso.partitions.proto.Packet;
import io.consenso.partitions.proto.PauseRequest;
import io.consenso.partitions.proto.PlacementQuery;
import io.consenso.partitions.proto.PlacementReply;

/** Tells nodes and remote clients where partitions are, as far as this node knows. Lane of the channel only. */
record Lookups(
        Channel channel, LocalStore store, LocalReplicas replicas, Agent agent, ListReader reader, DirectoryLink link) {

    void onLookup(PeerId from, Lookup lookup) {
        Located.Builder answer = Located.newBuilder()
                .setSelf(channel.transport().self().value())
                .setSet(SetIds.of(store.record()))
                .addAllDirectory(agent.desired().assignment().getDirectoryList());
        if (store.record().getFounded()) {
            answer.setLayout(store.record().getLayout());
        }
        // Another node may know the layout that this one lacks.
        if (lookup.getWantsNodes() || (!lookup.hasPartition() && !answer.hasLayout())) {
            link.unwanted().forEach(node -> answer.addNodes(channel.entry(node)));
            reader.get().members().forEach((node, address) -> answer.addNodes(Channel.entry(node, address)));
        }
        if (lookup.hasPartition()) {
            locate(lookup.getPartition(), answer);
        }
        channel.send(from, Packet.newBuilder().setLocated(answer));
    }

    private void locate(int partition, Located.Builder answer) {
        answer.setPartition(partition);
        replicas.find(partition).ifPresent(held -> {
            Status status = held.replica().status();
            answer.setHolding(held.describe(status).setServes(held.serves())).setCommitIndex(status.commitIndex());
            if (held.serves()) {
                status.membership().voters().forEach(voter -> answer.addHolders(channel.entry(voter)));
            }
        });
        replicas.find(Names.DIRECTORY).ifPresent(held -> {
            if (held.machine() instanceof DirectoryMachine directory) {
                answer.addAllHolders(directory.table().nodesOf(partition));
            }
        });
    }

    /** Answers as the leader of the directory, or passes the query to it once. */
    void onPlacementQuery(PeerId from, PlacementQuery query) {
        if (link.controller().isPresent()) {
            link.controller()
                    .flatMap(Controller::picture)
                    .ifPresent(picture -> channel.send(
                            from,
                            Packet.newBuilder()
                                    .setPlacementReply(PlacementReply.newBuilder()
                                            .setId(query.getId())
                                            .setOrigin(query.getOrigin())
                                            .setPicture(picture))));
        } else if (query.getOrigin().isEmpty()) {
            link.leader()
                    .ifPresent(leader -> channel.send(
                            leader,
                            Packet.newBuilder()
                                    .setPlacementQuery(query.toBuilder().setOrigin(from.value()))));
        }
    }

    /** Takes the request as the leader of the directory, or passes it on once. Only a refusal is answered. */
    void onPauseRequest(PeerId from, PauseRequest request, boolean mayAdminister) {
        PlacementQuery query = request.getQuery();
        if (!mayAdminister) {
            refuse(from, query, "this client has no certificate of an administrator");
        } else if (link.controller().isPresent()) {
            link.controller().get().onPauseRequest(request.getNext());
        } else if (query.getOrigin().isEmpty()) {
            PauseRequest.Builder passed =
                    request.toBuilder().setQuery(query.toBuilder().setOrigin(from.value()));
            link.leader()
                    .ifPresent(
                            leader -> channel.send(leader, Packet.newBuilder().setPauseRequest(passed)));
        }
    }

    private void refuse(PeerId to, PlacementQuery query, String reason) {
        PlacementReply.Builder reply =
                PlacementReply.newBuilder().setId(query.getId()).setOrigin(query.getOrigin());
        channel.send(to, Packet.newBuilder().setPlacementReply(reply.setRefusal(reason)));
    }

    /** Passes the leader's reply on to the process that has asked. */
    void passOn(PlacementReply reply) {
        channel.send(
                PeerId.of(reply.getOrigin()),
                Packet.newBuilder().setPlacementReply(reply.toBuilder().clearOrigin()));
    }
}
