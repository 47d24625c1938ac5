// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.coordination.service.Coordination;
import io.consenso.partitions.PartitionCalls;
import io.consenso.partitions.PartitionClient;
import io.consenso.partitions.Partitions;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.annotation.BeanFactoryAnnotationUtils;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

class PartitionsTest {
    private static final List<String> QUICK =
            List.of("consenso.partitions=4", "consenso.autopilot.interval=50ms", "consenso.election-timeout=300ms");
    private static final String ALONE = "consenso.coordination.enabled=false";

    @RegisterExtension
    final Apps apps = new Apps();

    @TempDir
    Path directory;

    @Configuration(proxyBeanMethods = false)
    static class Orders {
        // tag::factory[]
        @Bean
        Partitions.StateMachineFactory orders() {
            return _ -> new Tally();
        }
        // end::factory[]
    }

    @Configuration(proxyBeanMethods = false)
    static class Carts {
        @Bean
        @ReplicatedGroup("carts")
        Partitions.StateMachineFactory factory() {
            return _ -> new Tally();
        }

        @Bean
        PartitionsCustomizer twoCarts() {
            return (name, partitions, options) -> {
                if (name.equals("carts")) {
                    partitions.partitions(2).copies(5);
                    options.requestTimeout(Duration.ofMinutes(3));
                }
            };
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class OrdersAsGroup {
        @Bean
        @ReplicatedGroup("orders")
        Tally whole() {
            return new Tally();
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class ReturnsABean {
        @Bean
        Partitions.StateMachineFactory orders(Tally tally) {
            return _ -> tally;
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class ReturnsOneObject {
        @Bean
        Partitions.StateMachineFactory orders() {
            Tally tally = new Tally();
            return _ -> tally;
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class Failing {
        @Bean
        Partitions.StateMachineFactory orders() {
            return _ -> {
                throw new IOException("no price list");
            };
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class NeedsItself {
        @Bean
        Partitions.StateMachineFactory orders(PartitionCalls calls) {
            return _ -> new Tally();
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class Misnamed {
        @Bean("shop.orders")
        Partitions.StateMachineFactory orders() {
            return _ -> new Tally();
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class ThreeInMemory {
        @Bean(InMemoryCluster.BEAN)
        static InMemoryCluster cluster() {
            return new InMemoryCluster(3);
        }
    }

    private static long add(ApplicationContext context, int partition) {
        return context.getBean(PartitionCalls.class)
                .partition(partition)
                .propose(Bytes.ofLong(1))
                .join()
                .toLong();
    }

    private static void addToAll(ApplicationContext context, long expected) {
        assertThat(Stream.of(0, 1, 2, 3).map(partition -> add(context, partition)))
                .containsOnly(expected);
    }

    private static HealthReport report(ApplicationContext context) {
        return context.getBean(Groups.class).report();
    }

    private List<String> sole(String address) {
        return Stream.of(Apps.member("a", "a=" + address, directory), QUICK, List.of("consenso.copies=1"))
                .flatMap(List::stream)
                .toList();
    }

    @Test
    void runInMemoryBesideGroupsAndEachOther() {
        var app = apps.start(
                ThreeInMemory.class,
                Orders.class,
                Carts.class,
                Tally.class,
                "consenso.partitions=4",
                "consenso.zone=x");
        Partitions orders =
                BeanFactoryAnnotationUtils.qualifiedBeanOfType(app.getBeanFactory(), Partitions.class, "orders");
        Partitions carts =
                BeanFactoryAnnotationUtils.qualifiedBeanOfType(app.getBeanFactory(), Partitions.class, "carts");

        assertThat(List.of(orders.health(), carts.health())).allMatch(health -> health.isReady());
        // The group has three members, so any long pause of the JVM makes it unready for one election.
        Apps.eventually(() ->
                assertThat(Apps.isReady(app)).as(() -> report(app).toString()).isTrue());
        assertThat(orders.of("customer-7").propose(Bytes.ofLong(2)).join()).isEqualTo(Bytes.ofLong(2));
        assertThat(carts.of("customer-7").propose(Bytes.ofLong(3)).join()).isEqualTo(Bytes.ofLong(3));
        assertThat(Apps.add(app, 4)).isEqualTo(4);
        assertThat(List.of(orders.count(), carts.count())).containsExactly(4, 2);
        assertThat(orders.placement().join().nodes().getFirst().zone()).contains("x");
        assertThat(report(app).details().get("groups").toString())
                .contains("tally")
                .doesNotContain("orders");
        assertThat(report(app).details().get("partitions").toString()).contains("orders={count=4, copies=4, leaders=4");
        SimpleMeterRegistry meters = new SimpleMeterRegistry();
        app.getBean("consensoMetrics", MeterBinder.class).bindTo(meters);
        assertThat(meters.get("consenso.voters").tag("group", "tally").gauge().value())
                .isEqualTo(3);
        assertThat(meters.get("consenso.ready").tag("group", "orders").gauge().value())
                .isEqualTo(1);
        assertThatThrownBy(() -> app.getBean(InMemoryCluster.class).disconnectLeader("orders"))
                .hasMessageContaining("only one copy in memory");

        app.close();

        assertThat(orders.health().isLive()).isFalse();
    }

    @Test
    void aWrongDeclarationIsNamed() {
        assertThat(apps.failure(Orders.class)).contains("'orders'", "consenso.partitions is not set");
        assertThat(apps.failure(Orders.class, OrdersAsGroup.class, QUICK)).contains("'whole'", "need that name");
        assertThat(apps.failure(Misnamed.class, QUICK)).contains("the bean 'shop.orders'", "1 to 64 ASCII letters");
        assertThat(apps.failure(NeedsItself.class, QUICK, ALONE)).contains("@Lazy PartitionCalls");
        assertThat(apps.failure(Tally.class, QUICK)).contains("consenso.partitions has no effect");
    }

    @Test
    @Tag("process")
    void aWrongFactoryEndsAStartInMemory() {
        assertThat(apps.failure(Failing.class, QUICK, ALONE)).contains("'orders' has thrown", "no price list");
        assertThat(apps.failure(ReturnsOneObject.class, QUICK, ALONE)).contains("no new state machine");
        assertThat(apps.failure(ReturnsABean.class, Tally.class, "consenso.partitions=1", ALONE))
                .contains("no new state machine");
    }

    @Test
    void aWrongValueIsNamedBeforeTheDirectoryExists() {
        List<String> member = Apps.member("a", Apps.threeMembers(), directory);
        Map.of(
                        "consenso.partitions=0", "consenso.partitions is invalid",
                        "consenso.copies=4", "consenso.members has only",
                        "consenso.zone=eu/west", "consenso.zone is invalid",
                        "consenso.drain-timeout=600", "600 has no unit",
                        "consenso.move-from-silent-node-after=0", "must be positive",
                        "consenso.node.snapshot-bytes-per-second=0", "snapshotBytesPerSecond",
                        "consenso.witnesses=c", "partitions have no witnesses")
                .forEach((setting, text) -> assertThat(apps.failure(Orders.class, member, QUICK, setting))
                        .contains(text));

        assertThat(directory).isEmptyDirectory();
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void variablesStopOnlyAnApplicationWithPartitions(CapturedOutput output) {
        var variables = Apps.variables(Map.of("CONSENSO_NODE_ZONE", "eu", "CONSENSO_TOPICS", "a"));

        assertThat(apps.failure(Orders.class, QUICK, variables)).contains("Did you mean consenso.zone?");
        Settings.bind(variables);
        Settings.bind(Apps.variables(Map.of("CONSENSO_PARTITIONS", "8")));
        assertThat(output).contains("CONSENSO_PARTITIONS has no effect");
    }

    /** These names were free in 0.3, so an application or its scripts may use them. */
    @Test
    void anyValueOfAVariableIsAcceptedWithoutPartitions() {
        Map.of(
                        "CONSENSO_PARTITIONS", "0,1,2",
                        "CONSENSO_COPIES", "all",
                        "CONSENSO_DRAIN_TIMEOUT", "30",
                        "CONSENSO_MOVE_FROM_SILENT_NODE_AFTER", "never")
                .forEach((name, value) -> assertThat(Settings.bind(Apps.variables(Map.of(name, value))))
                        .isEqualTo(Settings.bind()));

        assertThat(apps.failure(Orders.class, QUICK, Apps.variables(Map.of("CONSENSO_DRAIN_TIMEOUT", "30"))))
                .contains("has no unit");
    }

    @Test
    @Tag("process")
    void threeMembersServeAClientAndAnUnwantedOneIsDrained() throws IOException {
        Map<String, String> addresses = Map.of("a", Apps.address(), "b", Apps.address(), "c", Apps.address());
        String two = "a=" + addresses.get("a") + "\nb=" + addresses.get("b") + "\n";
        Path list = Files.writeString(directory.resolve("members"), two + "c=" + addresses.get("c") + "\n");
        List<ConfigurableApplicationContext> members = Stream.of("a", "b", "c")
                .map(id -> apps.start(
                        Orders.class,
                        QUICK,
                        ALONE,
                        "consenso.copies=2",
                        "consenso.serves-clients=true",
                        "consenso.shutdown-timeout=" + (id.equals("c") ? "300ms" : "10s"),
                        "consenso.id=" + id,
                        "consenso.data=" + directory.resolve(id),
                        "consenso.autopilot.members=file:" + list,
                        "consenso.autopilot.address=" + addresses.get(id)))
                .toList();
        Apps.eventually(() -> assertThat(members).allMatch(Apps::isReady));
        var client =
                apps.start("consenso.client.addresses=" + addresses.get("a"), "consenso.client.partition-names=orders");
        addToAll(members.get(2), 1);
        addToAll(client, 2);
        assertThat(client.getBean(PartitionCalls.class)).isInstanceOf(PartitionClient.class);
        assertThat(report(client).status()).isEqualTo("UP");
        assertThat(members.get(2).getBean(Partitions.class).replicas()).isNotEmpty();

        Files.move(Files.writeString(directory.resolve("next"), two), list, REPLACE_EXISTING);
        members.get(2).close();

        assertThat(members.getFirst().getBean(Partitions.class).replicas()).hasSize(4);
        addToAll(client, 3);
        client.close();
    }

    @Test
    @Tag("process")
    @Tag("long")
    void theDataSurvivesARestartAndRefusesAnotherDeclaration() {
        List<String> member = sole(Apps.address());
        var first = apps.start(Orders.class, member);
        addToAll(first, 1);
        first.close();

        assertThat(apps.failure(Orders.class, member, "consenso.partitions=8"))
                .contains("'orders' cannot start", "8 partitions, but its data has 4", "consenso.partitions");
        assertThat(apps.failure(Carts.class, member))
                .contains("[orders]", "[carts] would begin empty", "@ReplicatedGroup(\"orders\")");
        assertThat(apps.failure(OrdersAsGroup.class, member, "consenso.partitions="))
                .contains("a group cannot become partitions");
        assertThat(apps.failure(Failing.class, member)).contains("no price list");
        addToAll(apps.start(Orders.class, member), 2);
    }

    @Test
    @Tag("process")
    @Tag("long")
    void aClientReportsPartitionsThatAreNotServed() {
        String address = Apps.address();
        addToAll(apps.start(Orders.class, sole(address), "consenso.serves-clients=true"), 1);
        var client = apps.start(Orders.class, Carts.class, "consenso.client.addresses=" + address);

        assertThat(report(client).details().get("problem").toString())
                .endsWith("serve the groups [coordination, orders], but not [carts]");
    }

    @Test
    @Tag("process")
    @Tag("long")
    void aClientReportsMembersThatServeNone() {
        String address = Apps.address();
        addToAll(apps.start(Orders.class, sole(address)), 1);
        var client = apps.start(Orders.class, "consenso.client.addresses=" + address);

        assertThat(report(client).details().get("problem").toString()).contains("consenso.serves-clients=true");
    }

    @Test
    @Tag("process")
    @Tag("long")
    void aRollingRestartThatAddsPartitionsCompletes() {
        String list = Apps.threeMembers();
        List<String> ids = List.of("a", "b", "c");
        List<ConfigurableApplicationContext> old = ids.stream()
                .map(id -> apps.start(Tally.class, Apps.member(id, list, directory)))
                .toList();
        Apps.eventually(() -> assertThat(old).allMatch(Apps::isReady));

        List<ConfigurableApplicationContext> next = ids.stream()
                .map(id -> {
                    old.get(ids.indexOf(id)).close();
                    var app = apps.start(Tally.class, Orders.class, Apps.member(id, list, directory), QUICK);
                    Apps.eventually(() -> assertThat(Apps.isReady(app)).isTrue());
                    return app;
                })
                .toList();

        addToAll(next.get(0), 1);
        assertThat(Apps.add(next.get(1), 5)).isEqualTo(5);
        assertThat(next.get(2).getBean(Coordination.class).health().isLive()).isTrue();
    }

    @Test
    @Tag("process")
    void aNewMemberIsNotReadyBeforeTheFounding() {
        var app = apps.start(Orders.class, Apps.member("a", Apps.threeMembers(), directory), QUICK, ALONE);

        assertThat(Apps.isReady(app)).isFalse();
        assertThat(report(app).status()).isEqualTo("OUT_OF_SERVICE");
        assertThat(report(app).details().get("partitions").toString()).contains("not founded");
    }

    @Test
    @Tag("process")
    @Tag("long")
    void anEmptiedMemberIsReadyOnlyWithAllItsGroups() {
        String list = Apps.threeMembers();
        List<Object> service = List.of(Tally.class, Orders.class, QUICK, ALONE, "consenso.partitions=1");
        var all = Stream.of("a", "b", "c")
                .map(id -> apps.start(service, Apps.member(id, list, directory)))
                .toList();
        Apps.eventually(() -> assertThat(all).allMatch(Apps::isReady));
        Apps.add(all.getFirst(), 5);
        all.get(2).close();

        var emptied = apps.start(service, Apps.member("c", list, directory.resolve("new")));

        Apps.eventually(() ->
                assertThat(emptied.getBean(Partitions.class).health().isReady()).isTrue());
        assertThat(Apps.isReady(emptied)).isFalse();
        Apps.eventually(
                () -> assertThat(Apps.replica(all.getFirst(), "tally").admin().replaceStorage(PeerId.of("c")))
                        .succeedsWithin(Duration.ofMinutes(1)));
        Apps.eventually(() -> assertThat(Apps.isReady(emptied)).isTrue());
    }
}
