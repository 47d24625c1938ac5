// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.service.internal.state;

import io.consenso.coordination.service.proto.RequestName;
import java.util.Comparator;

/**
 * Identifies a request, so that it can be sent several times.
 *
 * @param client the random id of the {@code CoordinationClient}
 * @param number the number of the request within the client
 */
public record RequestId(long client, long number) implements Comparable<RequestId> {
    private static final Comparator<RequestId> ORDER =
            Comparator.comparingLong(RequestId::client).thenComparingLong(RequestId::number);

    @Override
    public int compareTo(RequestId other) {
        return ORDER.compare(this, other);
    }

    public static RequestId of(RequestName name) {
        return new RequestId(name.getClient(), name.getNumber());
    }

    public RequestName toProto() {
        return RequestName.newBuilder().setClient(client).setNumber(number).build();
    }
}
