// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.transport.netty.Await;
import io.consenso.transport.netty.NettyOptions;
import io.consenso.transport.netty.NoLeaks;
import io.consenso.transport.netty.Recorder;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests two connections of one peer, each with its own event loop. */
@ExtendWith(NoLeaks.class)
class LinkTest {
    private static final PeerId A = PeerId.of("a");
    private static final PeerId B = PeerId.of("b");
    private static final InetSocketAddress HERE = InetSocketAddress.createUnresolved("here", 1);

    private final Endpoint endpoint = Endpoint.of(
            NettyOptions.builder(B, Map.of(A, HERE, B, HERE))
                    .idleTimeout(Duration.ofDays(1))
                    .build(),
            Optional.empty());
    private final Link link = Objects.requireNonNull(endpoint.links().get(A));
    private final Connection older = connection(1);

    private Connection connection(long instance) {
        return connection(instance, false);
    }

    private Connection connection(long instance, boolean isDialed) {
        return new Connection(endpoint, link, instance, isDialed, new EmbeddedChannel());
    }

    private Receivers.Subscription subscription() {
        return Objects.requireNonNull(endpoint.receivers().find("g"));
    }

    LinkTest() throws IOException {}

    @Test
    void noFrameOfAConnectionIsDeliveredAfterANewerOneIsAttached() {
        Recorder recorder = new Recorder();
        endpoint.receivers().subscribe("g", recorder);
        link.attach(older);
        assertThat(link.deliver(older, subscription(), Bytes.ofLong(1))).isEqualTo(Receivers.Delivery.TAKEN);
        link.attach(connection(1));
        assertThat(link.deliver(older, subscription(), Bytes.ofLong(2))).isEqualTo(Receivers.Delivery.DROPPED);
        assertThat(recorder.frames).containsExactly(Bytes.ofLong(1));
        assertThat(recorder.disconnects).containsExactly(A);
    }

    /** A postponed frame keeps the subscription that it has found. */
    @Test
    void aFrameForAnEndedSubscriptionGoesToTheNextOneOrNowhere() {
        Recorder former = new Recorder();
        Recorder next = new Recorder();
        endpoint.receivers().subscribe("g", former);
        Receivers.Subscription found = subscription();
        link.attach(older);
        endpoint.receivers().unsubscribe("g");
        assertThat(link.deliver(older, found, Bytes.ofLong(1))).isEqualTo(Receivers.Delivery.DROPPED);
        endpoint.receivers().subscribe("g", next);
        link.deliver(older, found, Bytes.ofLong(2));
        assertThat(former.frames).isEmpty();
        assertThat(next.frames).containsExactly(Bytes.ofLong(2));
    }

    @Test
    void aNewerConnectionWaitsForTheFrameThatIsBeingDelivered() throws InterruptedException {
        Thread attaching = new Thread(() -> link.attach(connection(1)));
        endpoint.receivers().subscribe("g", (_, _) -> {
            attaching.start();
            Await.sure("it waits", () -> attaching.getState() == Thread.State.BLOCKED);
            assertThat(link.connection()).isSameAs(older);
        });
        link.attach(older);
        link.deliver(older, subscription(), Bytes.EMPTY);
        attaching.join();
        assertThat(link.connection()).isNotSameAs(older);
    }

    /** Both sides must choose the same one, in whatever order the connections become ready. */
    @Test
    void ofTwoSimultaneousConnectionsTheOneOfTheSmallerIdStays() {
        Connection ofB = connection(1, true);
        assertThat(List.of(link.attach(older), link.attach(ofB))).containsExactly(true, false);
        assertThat(link.connection()).isSameAs(older);
        link.detach(older);
        assertThat(List.of(link.attach(ofB), link.attach(older))).containsExactly(true, true);
        assertThat(link.connection()).isSameAs(older);
    }

    @Test
    void anotherProcessWithTheSameIdReplacesNoConnection() {
        assertThat(List.of(link.attach(older), link.attach(connection(2)))).containsExactly(true, false);
        assertThat(link.connection()).isSameAs(older);
    }
}
