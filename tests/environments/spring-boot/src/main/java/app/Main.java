// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package app;

import io.consenso.runtime.Node;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

/** Runs one member with the starter. */
@SpringBootApplication(proxyBeanMethods = false)
public class Main {
    @Bean
    Documents documents() {
        return new Documents();
    }

    public static void main(String[] args) throws Exception {
        try (var context = SpringApplication.run(Main.class, args)) {
            Workload.run(context.getBean(Node.class).groups().get("documents"));
        }
    }
}
