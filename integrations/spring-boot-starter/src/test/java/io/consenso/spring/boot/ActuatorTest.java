// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.runtime.Replica;
import io.micrometer.core.instrument.MeterRegistry;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Runs a whole application with its web server, and Actuator in a child context. */
@Tag("process")
class ActuatorTest {
    @TempDir
    Path directory;

    private final String members = "a=" + Apps.address() + ",b=" + Apps.address();
    private final HttpClient http = HttpClient.newHttpClient();

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {
        @Bean
        Tally tally() {
            return new Tally() {
                @Override
                protected Long apply(Long amount) {
                    if (amount < 0) {
                        throw new AssertionError("the state is corrupt");
                    }
                    return super.apply(amount);
                }
            };
        }
    }

    private ConfigurableApplicationContext start(String id) {
        return new SpringApplicationBuilder(Application.class)
                .properties(Apps.member(id, members, directory).toArray(String[]::new))
                .properties(
                        "consenso.request-timeout=2m",
                        "server.address=127.0.0.1",
                        "server.port=0",
                        "management.server.address=127.0.0.1",
                        "management.server.port=0",
                        "spring.main.banner-mode=off",
                        "spring.main.lazy-initialization=" + id.equals("b"),
                        "management.endpoint.health.show-details=always")
                .run();
    }

    private String get(ApplicationContext context, String path) throws Exception {
        URI uri = URI.create("http://127.0.0.1:" + context.getEnvironment().getProperty("local.management.port")
                + "/actuator/health" + path);
        HttpResponse<String> response = http.send(
                HttpRequest.newBuilder(uri).timeout(Duration.ofMinutes(2)).build(),
                HttpResponse.BodyHandlers.ofString());
        return response.statusCode() + " " + response.body();
    }

    @Test
    void probesDetailsAndMetricsFollowTheReplicas() throws Exception {
        try (var a = start("a")) {
            assertThat(get(a, "/liveness")).startsWith("200");
            assertThat(get(a, "/readiness")).startsWith("503");
            assertThat(get(a, "/consenso")).startsWith("503").contains("OUT_OF_SERVICE", "\"problem\"");
            try (var b = start("b")) {
                Apps.add(b, 1);
                Apps.eventually(() -> assertThat(get(a, "/readiness")).startsWith("200"));
                Apps.eventually(() -> assertThat(get(b, "/consenso"))
                        .startsWith("200")
                        .contains("\"mode\":\"member\"", "\"voters\":[\"a\",\"b\"]"));
                for (var context : List.of(a, b)) {
                    MeterRegistry meters = context.getBean(MeterRegistry.class);
                    assertThat(meters.get("consenso.voters")
                                    .tag("group", "tally")
                                    .gauge()
                                    .value())
                            .isEqualTo(2);
                    assertThat(meters.get("consenso.fsync")
                                    .tag("group", "coordination")
                                    .functionTimer()
                                    .count())
                            .isPositive();
                    assertThat(meters.get("consenso.clients").gauge().value()).isZero();
                }

                var _ = a.getBean(Replica.class).propose(Bytes.ofLong(-1));

                Apps.eventually(() -> assertThat(get(a, "/liveness")).startsWith("503"));
                assertThat(get(a, "/consenso")).contains("DOWN", "the state is corrupt");
            }
        }
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void bootPrintsTheAnalysisOfAFailure(CapturedOutput output) {
        assertThatThrownBy(() -> start("c"));

        assertThat(output)
                .contains("APPLICATION FAILED TO START", "consenso.id names 'c'")
                .doesNotContain("\tat org.springframework");
    }
}
