// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.remote;

import io.consenso.Bytes;
import io.consenso.ForeignText;
import io.consenso.PeerId;
import io.consenso.runtime.internal.node.NodeResources;
import io.consenso.runtime.internal.wire.ClientFrame;
import io.consenso.runtime.proto.ClientReply;
import io.consenso.runtime.proto.ClientRequest;
import io.consenso.runtime.proto.GroupNames;
import io.consenso.runtime.proto.Location;
import io.consenso.spi.Frame;
import io.consenso.spi.MalformedFrameException;
import io.consenso.spi.Transport;
import java.util.NavigableSet;
import java.util.concurrent.ConcurrentSkipListSet;
import org.slf4j.Logger;

/** Tells remote clients which groups of a node serve them. It listens only while there is one. Thread-safe. */
public final class GroupDirectory implements Transport.Receiver {
    /** Clients address the node like a group of this name, which is reserved. */
    public static final String NAME = Transport.FROM_CLIENT;

    private static final Logger LOG = ForeignText.logger(GroupDirectory.class);
    private static final int REQUEST_BYTES_MAX = 64 << 10;
    private static final int PAGE_NAMES_MAX = 100;

    private final NodeResources node;
    private final NavigableSet<String> groups = new ConcurrentSkipListSet<>();

    /** Guarded by this. */
    private boolean isListening;

    public GroupDirectory(NodeResources node) {
        this.node = node;
    }

    public synchronized void add(String group) {
        groups.add(group);
        try {
            if (!isListening) {
                node.transport().subscribe(Transport.FROM_CLIENT + NAME, this);
                isListening = true;
            }
        } catch (IllegalStateException e) {
            LOG.debug("{}: another node on this transport lists its groups", node.self(), e);
        }
    }

    public synchronized void remove(String group) {
        groups.remove(group);
        if (isListening && groups.isEmpty()) {
            isListening = false;
            node.transport().unsubscribe(Transport.FROM_CLIENT + NAME);
        }
    }

    @Override
    public void onFrame(PeerId from, Bytes frame) {
        try {
            ClientRequest request = ClientFrame.parse(frame, REQUEST_BYTES_MAX).request();
            ClientReply.Builder reply = ClientReply.newBuilder().setId(request.getId());
            if (request.hasGroupsAfter()) {
                reply.setGroups(page(from, request.getGroupsAfter()));
            } else {
                reply.setLocation(Location.newBuilder().setSelf(node.self().value()));
            }
            node.transport()
                    .send(
                            Transport.TO_CLIENT + NAME,
                            from,
                            Frame.of(Bytes.wrap(reply.build().toByteArray())));
        } catch (MalformedFrameException e) {
            LOG.debug("{}: dropped an invalid frame from {}: {}", node.self(), from, ForeignText.reason(e));
        }
    }

    private GroupNames.Builder page(PeerId client, String after) {
        GroupNames.Builder page = GroupNames.newBuilder();
        groups.tailSet(after, false).stream()
                .filter(group -> !node.addresses().clients().ignores(group, client))
                .limit(PAGE_NAMES_MAX)
                .forEach(page::addNames);
        return page.setHasMore(page.getNamesCount() == PAGE_NAMES_MAX);
    }
}
