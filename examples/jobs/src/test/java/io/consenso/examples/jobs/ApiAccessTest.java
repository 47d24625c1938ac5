// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.mock.env.MockEnvironment;

class ApiAccessTest {
    @ParameterizedTest
    @CsvSource(textBlock = """
            true,  server.address=127.0.0.1
            true,  server.address=localhost
            true,  server.address=0.0.0.0 jobs.insecure=true
            true,  server.address=0.0.0.0 server.ssl.client-auth=NEED
            false, server.port=8080
            false, server.address=
            false, server.address=0.0.0.0 consenso.insecure=true
            false, server.address=0.0.0.0 server.ssl.client-auth=want
            false, server.address=0.0.0.0 server.ssl.client-auth=need server.ssl.enabled=false
            """)
    void beyondLoopbackTheApiNeedsCertificatesOrAProperty(boolean starts, String properties) {
        MockEnvironment environment = new MockEnvironment();
        for (String property : properties.split(" ", -1)) {
            String[] pair = property.split("=", -1);
            environment.setProperty(pair[0], pair[1]);
        }

        Throwable failure = catchThrowable(() -> new ApiAccess(environment));

        if (starts) {
            assertThat(failure).isNull();
        } else {
            assertThat(failure).hasMessageContaining("jobs.insecure=true");
        }
    }
}
