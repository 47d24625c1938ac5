// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd.store;

import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.WatchCreateRequest;
import java.util.List;

/** The fields of etcd's protocol that the published classes lack. Protocol Buffers keeps them as unknown fields. */
public final class NewerFields {
    private static final int RESPONSE_FRAGMENT = 7;

    /** The fields of a {@code WatchResponse} whose last revision continues in the next one. */
    public static final UnknownFieldSet FRAGMENT = UnknownFieldSet.newBuilder()
            .addField(
                    RESPONSE_FRAGMENT,
                    UnknownFieldSet.Field.newBuilder().addVarint(1).build())
            .build();

    private NewerFields() {}

    /** Returns the id that the client has chosen, or 0. */
    public static long watchId(WatchCreateRequest request) {
        return number(request, 7);
    }

    /** Returns whether the client asks for small responses. */
    public static boolean wantsFragments(WatchCreateRequest request) {
        return number(request, 8) != 0;
    }

    static long lease(Compare compare) {
        return number(compare, 8);
    }

    private static long number(Message message, int field) {
        List<Long> values = message.getUnknownFields().getField(field).getVarintList();
        return values.isEmpty() ? 0 : values.getLast();
    }
}
