// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.GroupCalls;
import io.consenso.ReadMode;
import io.consenso.coordination.service.Coordination;
import io.consenso.spring.boot.TypedPartitionsTest.RegisterService;
import io.consenso.spring.boot.TypedPartitionsTest.Registers;
import io.consenso.spring.boot.TypedPartitionsTest.RegistersSchema;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.tracing.handler.DefaultTracingObservationHandler;
import io.micrometer.tracing.otel.bridge.OtelCurrentTraceContext;
import io.micrometer.tracing.otel.bridge.OtelTracer;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.sdk.testing.exporter.InMemorySpanExporter;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

@Tag("process")
class TracingTest {
    @RegisterExtension
    final Apps apps = new Apps();

    @Configuration(proxyBeanMethods = false)
    static class Tracing {
        @Bean
        InMemorySpanExporter exporter() {
            return InMemorySpanExporter.create();
        }

        @Bean
        SdkTracerProvider sdk(InMemorySpanExporter exporter) {
            return SdkTracerProvider.builder()
                    .addSpanProcessor(SimpleSpanProcessor.create(exporter))
                    .build();
        }

        @Bean
        ObservationRegistry registry(SdkTracerProvider sdk) {
            var tracer = new OtelTracer(sdk.get("test"), new OtelCurrentTraceContext(), _ -> {});
            var registry = ObservationRegistry.create();
            registry.observationConfig().observationHandler(new DefaultTracingObservationHandler(tracer));
            return registry;
        }
    }

    static class ReadableTally extends Tally {
        @Override
        protected Long answer() {
            return 0L;
        }
    }

    private static List<SpanData> spans(ApplicationContext app) {
        return app.getBean(InMemorySpanExporter.class).getFinishedSpanItems();
    }

    @Test
    void eachCallOfAMemberOrAClientIsOneChildOfTheCallersSpan(@TempDir Path directory) {
        String address = Apps.address();
        var common = List.of(Tracing.class, ReadableTally.class, RegisterService.class, RegistersSchema.class);
        try (var member = apps.start(
                        common,
                        Registers.class,
                        Apps.member("a", "a=" + address, directory),
                        "consenso.partitions=2",
                        "consenso.copies=1",
                        "consenso.autopilot.interval=50ms",
                        "consenso.serves-clients=true");
                var client = apps.start(
                        common, "consenso.client.addresses=" + address, "consenso.client.partition-names=registers")) {
            for (var app : List.of(client, member)) {
                Observation.createNotStarted("request", app.getBean(ObservationRegistry.class))
                        .observe(() -> call(app));

                List<SpanData> spans = spans(app);
                assertThat(spans)
                        .extracting(SpanData::getName)
                        .containsExactly(
                                "command tally",
                                "query tally",
                                "command tally",
                                "command tally",
                                "command registers",
                                "query registers",
                                "query registers",
                                "request");
                assertThat(spans.subList(0, 7)).allSatisfy(span -> {
                    assertThat(span.getParentSpanContext())
                            .isEqualTo(spans.get(7).getSpanContext());
                    assertThat(span.getName()).isEqualTo(attribute(span, "operation") + " " + attribute(span, "group"));
                });
                assertThat(spans)
                        .filteredOn(span -> span.getStatus().getStatusCode() == StatusCode.ERROR)
                        .isEqualTo(spans.subList(2, 4));
                assertThat(spans.get(3)
                                .getEvents()
                                .getFirst()
                                .getAttributes()
                                .get(AttributeKey.stringKey("exception.type")))
                        .endsWith("NotSupported");
            }
        }
    }

    private static String attribute(SpanData span, String key) {
        return span.getAttributes().get(AttributeKey.stringKey(key));
    }

    private static void call(ApplicationContext app) {
        GroupCalls tally = app.getBean("consenso.tally.calls", GroupCalls.class);
        var registers = app.getBean(RegisterService.class).registers();
        Apps.add(app, 1);
        tally.query(Bytes.EMPTY, ReadMode.LINEARIZABLE).join();
        assertThatThrownBy(tally.propose(Bytes.ofUtf8("bad"))::join).hasCauseInstanceOf(RuntimeException.class);
        assertThatThrownBy(tally.propose(Bytes.ofLong(1), 9)::join)
                .hasCauseInstanceOf(ConsensusException.NotSupported.class);
        registers.of("key").propose(5L).join();
        assertThat(registers.of("key").query().join()).isEqualTo(5);
        assertThat(registers.queryAll().join()).containsExactlyInAnyOrder(0L, 5L);
        app.getBean(Coordination.class).counter("untraced").get().join();
    }

    @ParameterizedTest
    @CsvSource({
        "nothing, other=false, 1",
        "nothing, consenso=false, 0",
        "nothing, all=false, 0",
        "io.micrometer.tracing.Tracer, other=true, 0",
        "io.micrometer.tracing.Tracer, consenso=true, 1"
    })
    void thePropertyOrElseTheClassPathTurnsItOn(String hidden, String setting, int count) {
        new ApplicationContextRunner()
                .withClassLoader(new FilteredClassLoader(hidden))
                .withUserConfiguration(Tracing.class, Tally.class, ConsensoAutoConfiguration.class)
                .withPropertyValues(
                        "consenso.local=true",
                        "consenso.request-timeout=2m",
                        "management.observations.enable." + setting)
                .run(app -> {
                    Apps.add(app, 1);
                    assertThat(spans(app)).hasSize(count);
                });
    }
}
