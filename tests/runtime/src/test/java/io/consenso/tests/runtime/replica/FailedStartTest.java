// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.PeerId;
import io.consenso.forwarding.ForwardingTransport;
import io.consenso.runtime.Node;
import io.consenso.runtime.internal.node.NodeResources;
import io.consenso.spi.Transport;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.tests.runtime.fixture.ReplicaTest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a replica whose start has failed does not run, because the application cannot close it. */
class FailedStartTest extends ReplicaTest {
    private static final String CLIENTS = Transport.FROM_CLIENT + GROUP;

    @ParameterizedTest
    @ValueSource(strings = {GROUP, CLIENTS})
    void aReplicaThatCannotSubscribeNeitherWritesNorReceives(String refused) {
        Set<String> subscribed = new HashSet<>();
        options.servesClients(true);
        prepare(1, 1);
        cluster.transport((_, transport) -> new ForwardingTransport(transport) {
            @Override
            public void subscribe(String group, Receiver receiver) {
                if (group.equals(refused)) {
                    throw new IllegalArgumentException("no subscription");
                }
                super.subscribe(group, receiver);
                subscribed.add(group);
            }

            @Override
            public void unsubscribe(String group) {
                super.unsubscribe(group);
                subscribed.remove(group);
            }
        });

        cluster.start();
        run(5_000);

        assertThat(cluster.halted().get(cluster.peer(1))).hasMessage("no subscription");
        assertThat(log(cluster.peer(1)).hardState()).isEmpty();
        assertThat(subscribed).doesNotContain(GROUP, CLIENTS);
    }

    @Test
    void aFailedStartDoesNotCountAsAnAwakeGroup() throws Exception {
        prepare(1, 1);
        SimulatedNode process = simulation.node(PeerId.of("alone"));
        process.start();
        run(1);
        Transport refusing = new ForwardingTransport(process.transport()) {
            @Override
            public void subscribe(String group, Receiver receiver) {
                if (group.equals("refused")) {
                    throw new IllegalArgumentException("no subscription");
                }
                super.subscribe(group, receiver);
            }
        };
        Node node = Node.start(refusing, _ -> process.storage(), process.host());
        Consumer<String> start = group -> {
            try {
                node.replica(group)
                        .engine(engine())
                        .stateMachine(machine(process.peer()))
                        .voters(List.of(process.peer()))
                        .start();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        };

        process.run(() -> {
            start.accept("accepted");
            assertThatThrownBy(() -> start.accept("refused")).hasMessage("no subscription");
        });
        run(100);

        Method getter = Node.class.getDeclaredMethod("resources");
        getter.setAccessible(true);
        var resources = (NodeResources) getter.invoke(node);
        assertThat(resources.awakeGroups()).hasValue(1);
    }
}
