// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.jobs;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;

/** The fields of a job that the service has shown. */
record SeenJob(long id, String payload, String state, int attempt, String outcome) {
    static final ObjectMapper JSON = new ObjectMapper();

    static SeenJob parse(String json) throws IOException {
        return of(JSON.readTree(json));
    }

    static SeenJob of(JsonNode job) {
        return new SeenJob(
                job.required("id").asLong(),
                job.required("order").required("payload").asText(),
                job.required("state").asText(),
                job.required("attempt").asInt(),
                job.required("outcome").asText());
    }
}
