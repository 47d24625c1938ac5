// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.feed;

import io.consenso.EventPosition;
import io.consenso.GroupIdentity;
import io.consenso.runtime.internal.wire.IdentityCodec;
import io.consenso.runtime.proto.FeedPlace;
import java.util.Optional;

/** A place between two events, without its history. */
public record Place(long index, int ordinal) {
    static Place of(EventPosition position) {
        return new Place(position.index(), position.ordinal());
    }

    /** Returns the place after the events of this entry. */
    static Place after(long index) {
        return new Place(index + 1, 0);
    }

    boolean isBefore(Place other) {
        return index < other.index || (index == other.index && ordinal < other.ordinal);
    }

    EventPosition in(Optional<GroupIdentity> history) {
        return new EventPosition(history, index, ordinal);
    }

    /** Has no history, so it stays valid when a backup is restored. */
    FeedPlace stored() {
        return encode(in(Optional.empty()));
    }

    static Place ofStored(FeedPlace place) {
        return of(decode(place));
    }

    public static FeedPlace encode(EventPosition position) {
        FeedPlace.Builder place =
                FeedPlace.newBuilder().setIndex(position.index()).setOrdinal(position.ordinal());
        position.history().map(IdentityCodec::encode).ifPresent(place::setHistory);
        return place.build();
    }

    /** Throws {@link IllegalArgumentException} if a number is out of range. */
    public static EventPosition decode(FeedPlace place) {
        Optional<GroupIdentity> history =
                place.hasHistory() ? Optional.of(IdentityCodec.decode(place.getHistory())) : Optional.empty();
        return new EventPosition(history, place.getIndex(), place.getOrdinal());
    }
}
