// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.coordination.trial;

import com.google.protobuf.InvalidProtocolBufferException;
import io.consenso.Bytes;
import io.consenso.coordination.service.proto.ChangesQuery;
import io.consenso.coordination.service.proto.CoordinationQuery;

/** Lets a coordination machine of this build answer queries like one of 0.2. */
public final class ReleasedQueries {
    private ReleasedQueries() {}

    /** Returns the query without the fields that 0.2 does not know. */
    public static Bytes knownPart(Bytes query) {
        CoordinationQuery parsed;
        try {
            parsed = CoordinationQuery.parseFrom(query.asByteBuffer());
        } catch (InvalidProtocolBufferException e) {
            return query;
        }
        return switch (parsed.getQueryCase()) {
            case COUNTER, ENTRY, QUEUE -> query;
            case CHANGES -> knownPart(parsed.getChanges());
            default -> Bytes.EMPTY;
        };
    }

    private static Bytes knownPart(ChangesQuery query) {
        ChangesQuery.Builder known = ChangesQuery.newBuilder();
        if (query.hasAfter()) {
            known.setAfter(query.getAfter());
        }
        return Bytes.wrap(
                CoordinationQuery.newBuilder().setChanges(known).build().toByteArray());
    }
}
