// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.client;

import io.consenso.runtime.proto.ClientRequest;
import io.consenso.runtime.proto.GroupNames;
import java.time.Duration;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/** Reads the names of the groups of one node, page by page. Closes its client at the end. */
final class GroupListing {
    private final Client client;
    private final Duration timeout;
    private final SortedSet<String> names = new TreeSet<>();
    private final CompletableFuture<SortedSet<String>> result = new CompletableFuture<>();

    GroupListing(Client client, Duration timeout) {
        this.client = client;
        this.timeout = timeout;
    }

    CompletableFuture<SortedSet<String>> begin() {
        ask(Routes::first, "");
        return result;
    }

    private void ask(Calls.Target node, String after) {
        var _ = client.call(ClientRequest.newBuilder().setGroupsAfter(after), node, timeout, answer -> answer)
                .whenComplete((answer, failure) -> {
                    if (failure == null) {
                        onPage(answer);
                    } else {
                        client.close();
                        result.completeExceptionally(failure);
                    }
                });
    }

    private void onPage(Calls.Answer answer) {
        GroupNames page = answer.reply().getGroups();
        if (names.addAll(page.getNamesList()) && page.getHasMore()) {
            ask(routes -> routes.member(answer.member()), names.last());
        } else {
            client.close();
            result.complete(Collections.unmodifiableSortedSet(names));
        }
    }
}
