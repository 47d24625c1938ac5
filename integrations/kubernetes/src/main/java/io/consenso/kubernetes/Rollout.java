// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.kubernetes;

import io.consenso.ForeignText;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The state of a StatefulSet and its pods.
 *
 * @param revision the revision that all pods should have; empty while the controller has not seen the last change
 * @param pods one for each wanted ordinal
 */
record Rollout(String revision, List<Pod> pods) {
    /** The StatefulSet is deleted, or so are the rights of its pods. */
    static final Rollout GONE = new Rollout("", List.of());

    private static final int REPLICAS_MAX = 100;
    private static final Pattern REPLICAS = Pattern.compile("\"spec\"\\s*:\\s*\\{\\s*\"replicas\"\\s*:\\s*(\\d{1,9})");
    private static final Pattern GENERATION = Pattern.compile("\"generation\"\\s*:\\s*(\\d+)");
    private static final Pattern OBSERVED = Pattern.compile("\"observedGeneration\"\\s*:\\s*(\\d+)");
    private static final Pattern UPDATE_REVISION = Pattern.compile("\"updateRevision\"\\s*:\\s*\"([^\"]+)");
    private static final Pattern POD_REVISION = Pattern.compile("\"controller-revision-hash\"\\s*:\\s*\"([^\"]+)");
    private static final Pattern DELETED = Pattern.compile("\"deletionTimestamp\"\\s*:\\s*\"");
    private static final Pattern READY = Pattern.compile("\"type\"\\s*:\\s*\"Ready\"[^{}]*\"status\"\\s*:\\s*\"True\"");

    /** A pod that does not exist has no revision, and is not ready. */
    record Pod(String revision, boolean isReady, boolean isTerminating) {}

    interface Api {
        Response get(String path) throws IOException;
    }

    static Rollout read(Api api, String namespace, String name) throws IOException {
        Response response = api.get("/apis/apps/v1/namespaces/" + namespace + "/statefulsets/" + name + "/status");
        if (List.of(401, 403, 404).contains(response.status())) {
            return GONE;
        }
        String set = body(response);
        if (DELETED.matcher(set).find()) {
            return GONE;
        }
        int replicas = find(REPLICAS, set)
                .map(Integer::valueOf)
                .filter(count -> count <= REPLICAS_MAX)
                .orElseThrow(() -> new IOException("the answer is no group: " + ForeignText.quoted(set)));
        List<Pod> pods = new ArrayList<>();
        for (int i = 0; i < replicas; i++) {
            Response answer = api.get("/api/v1/namespaces/" + namespace + "/pods/" + name + "-" + i);
            String pod = answer.status() == 404 ? "" : body(answer);
            pods.add(new Pod(
                    find(POD_REVISION, pod).orElse(""),
                    READY.matcher(pod).find(),
                    DELETED.matcher(pod).find()));
        }
        boolean isObserved = find(GENERATION, set).equals(find(OBSERVED, set));
        return new Rollout(isObserved ? find(UPDATE_REVISION, set).orElse("") : "", pods);
    }

    private static String body(Response response) throws IOException {
        if (response.status() != 200) {
            throw new IOException("the Kubernetes API answers " + response.status());
        }
        return response.body();
    }

    private static Optional<String> find(Pattern field, String json) {
        Matcher matcher = field.matcher(json);
        return matcher.find() ? Optional.of(matcher.group(1)) : Optional.empty();
    }
}
