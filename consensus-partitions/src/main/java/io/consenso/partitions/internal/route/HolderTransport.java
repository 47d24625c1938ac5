// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.partitions.internal.route;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.client.Client;
import io.consenso.forwarding.ForwardingTransport;
import io.consenso.internal.advice.Silence;
import io.consenso.internal.calls.ClientBudget;
import io.consenso.partitions.internal.base.Channel;
import io.consenso.spi.Frame;
import io.consenso.spi.Host;
import java.util.Set;

/** Shows the {@link Client} of a partition only the nodes that probably hold it, and lets it reach this process. */
final class HolderTransport extends ForwardingTransport implements Silence.Explained, ClientBudget.Source {
    private final ClientBudget budget;
    private final String group;
    private final Locator.Search search;
    private final OwnReplicas own;
    private final Channel channel;
    private final Host.Lane replies;

    /** @param replies carries the frames of the replica in this process to the client */
    HolderTransport(
            Channel channel,
            String group,
            Locator.Search search,
            OwnReplicas own,
            Host.Lane replies,
            ClientBudget budget) {
        super(channel.transport());
        this.channel = channel;
        this.group = group;
        this.search = search;
        this.own = own;
        this.replies = replies;
        this.budget = budget;
    }

    @Override
    public ClientBudget budget() {
        return budget;
    }

    /** A client asks for its peers whenever it looks for the leader. */
    @Override
    public Set<PeerId> peers() {
        search.want();
        return search.holders();
    }

    @Override
    public String explainSilence(String guess) {
        return own.explainSilence().orElse("its nodes may be down or still starting; if not, " + guess);
    }

    @Override
    public void connect(PeerId peer, String address) {
        search.hear(Channel.entry(peer.value(), address));
    }

    @Override
    public void send(String name, PeerId to, Frame frame) {
        if (channel.isNode() && to.equals(self())) {
            own.send(group, frame.toBytes());
        } else {
            super.send(name, to, frame);
        }
    }

    @Override
    public void subscribe(String name, Receiver client) {
        super.subscribe(name, new Filtered(client));
        search.onLeft(client::onDisconnect);
        // The replica may hold a lock, and the client may run on the calling thread.
        own.receive(group, frame -> replies.defer(() -> client.onFrame(self(), frame)));
    }

    @Override
    public void unsubscribe(String name) {
        own.receive(group, null);
        super.unsubscribe(name);
    }

    /** A client fails its requests if all its peers refuse it. The refusals of other nodes must not count for that. */
    private final class Filtered implements Receiver {
        private final Receiver client;

        Filtered(Receiver client) {
            this.client = client;
        }

        @Override
        public void onFrame(PeerId from, Bytes frame) {
            client.onFrame(from, frame);
        }

        @Override
        public void onRefusal(PeerId peer, String reason, boolean isLasting) {
            if (!channel.isNode() && search.holders().contains(peer)) {
                client.onRefusal(peer, reason, isLasting);
            }
        }

        @Override
        public void onConnect(PeerId peer) {
            client.onConnect(peer);
        }

        @Override
        public void onDisconnect(PeerId peer) {
            client.onDisconnect(peer);
        }
    }
}
