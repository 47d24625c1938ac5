// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.manual.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.CommandContext;
import io.consenso.PeerId;
import io.consenso.client.Client;
import io.consenso.raft.Raft;
import io.consenso.runtime.Backup;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.spi.Transport;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.storage.rocksdb.state.TableView;
import io.consenso.storage.rocksdb.state.Tables;
import io.consenso.testkit.trial.StateMachineDriver;
import io.consenso.tests.fixtures.FreePorts;
import io.consenso.tests.manual.recipes.Orders.Pay;
import io.consenso.tests.manual.recipes.Orders.Place;
import io.consenso.transport.netty.NettyTransport;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullAndEmptySource;

class OrdersTest {
    private static final PeerId SELF = PeerId.of("a");

    /** Its timers have not fired yet. */
    private static final class LateOrders extends Orders {
        @Override
        protected String apply(Change change, Tables tables, CommandContext<Change, Bytes> context) {
            return change instanceof Expire ? "late" : super.apply(change, tables, context);
        }
    }

    @Test
    void aPaymentThatOvertakesTheTimerIsRejected() {
        try (var orders = StateMachineDriver.start(Raft.engine(), Orders.SCHEMA, LateOrders::new)) {
            var inTime = new Pay(orders.propose(new Place(1, "x", "tea")));
            var tooLate = new Pay(orders.propose(new Place(2, "x", "jam")));
            orders.advance(Duration.ofMinutes(10).minusMillis(1));
            assertThat(orders.propose(inTime)).isEqualTo("paid for tea");
            orders.advance(Duration.ofMillis(1));
            assertThatThrownBy(() -> orders.propose(tooLate)).hasMessageContaining("expired");
            assertThat(orders.propose(inTime)).as("a retry").isEqualTo("paid for tea");
        }
    }

    @ParameterizedTest
    @NullAndEmptySource
    void anOrderWithoutAKeyIsRejected(String key) {
        try (var orders = StateMachineDriver.start(Raft.engine(), Orders.SCHEMA, Orders::new)) {
            assertThatThrownBy(() -> orders.propose(new Place(7, key, "tea")))
                    .hasMessageContaining("BAD_IDEMPOTENCY_KEY");
            assertThat(storedOrders(orders)).isZero();
        }
    }

    @Test
    void twoCustomersNeverShareAKey() {
        try (var orders = StateMachineDriver.start(Raft.engine(), Orders.SCHEMA, Orders::new)) {
            List<String> ids = new ArrayList<>();
            for (long customer : List.of(1L, 11L, -1L)) {
                for (String key : List.of("1", "11", ":1", "1:1", "-1", "null")) {
                    ids.add(orders.propose(new Place(customer, key, "tea")));
                }
            }
            assertThat(ids).doesNotHaveDuplicates();
            assertThat(storedOrders(orders)).isEqualTo(ids.size());
        }
    }

    private static long storedOrders(StateMachineDriver<?, ?, ?, ?> orders) {
        return orders.read(
                TableView.class, view -> view.scan(Orders.ORDERS.all()).count());
    }

    @Test
    void aForgottenKeyDoesNotOverwriteItsOrder() {
        try (var orders = StateMachineDriver.start(Raft.engine(), Orders.SCHEMA, Orders::new)) {
            orders.propose(new Pay(orders.propose(new Place(1, "x", "tea"))));
            orders.advance(Duration.ofDays(2));
            assertThatThrownBy(() -> orders.propose(new Place(1, "x", "jam"))).hasMessageContaining("exists");
        }
    }

    @Test
    void discardedCommandsReferToTheSameOrdersAfterARestore(@TempDir Path lost, @TempDir Path restored)
            throws Exception {
        var backup = new ByteArrayOutputStream();
        List<Orders.Change> commands = new ArrayList<>();
        List<String> replies = new ArrayList<>();
        try (Node node = node(lost)) {
            var orders = start(node).typed(Orders.SCHEMA);
            for (String article : List.of("tea", "jam", "oil")) {
                var place = new Place(7, "key of " + article, article);
                String id = orders.propose(place).get();
                if (commands.isEmpty()) {
                    try (Transport transport =
                                    NettyTransport.client(node.transport().address());
                            Client client = Client.open(transport, "orders")) {
                        client.admin().backup(backup).get();
                    }
                }
                commands.addAll(List.of(place, new Pay(id)));
                replies.addAll(List.of(id, orders.propose(new Pay(id)).get()));
            }
        }
        try (RocksStorage storage = RocksStorage.open(restored, SELF)) {
            Backup.restore(new ByteArrayInputStream(backup.toByteArray()), storage, "orders", SELF);
        }

        try (Node node = node(restored)) {
            var orders = start(node).typed(Orders.SCHEMA);
            assertThatThrownBy(() -> orders.propose(commands.get(3)).get()).hasMessageContaining("unknown");
            assertThat(orders.propose(new Place(7, "new key", "egg")).get()).isNotIn(replies);
            List<String> repeated = new ArrayList<>();
            for (Orders.Change command : commands) {
                repeated.add(orders.propose(command).get());
            }
            assertThat(repeated).isEqualTo(replies);
        }
    }

    private static Node node(Path directory) throws IOException {
        return Node.start(NettyTransport.bind(SELF, Map.of(SELF, FreePorts.nextAddress())), RocksStorage.at(directory));
    }

    private static Replica start(Node node) throws Exception {
        Replica replica = node.replica("orders")
                .engine(Raft.engine())
                .stateMachine(new Orders())
                .options(ReplicaOptions.builder().servesClients(true).build())
                .start();
        replica.awaitReady(Duration.ofMinutes(1));
        return replica;
    }
}
