// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.explore;

import com.google.protobuf.UnknownFieldSet;
import io.consenso.Bytes;
import io.consenso.spi.Log;
import io.consenso.spi.Storage;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** A build that has written the disks before the script begins. Its hard state has only the first fields of today's. */
enum OlderBuild {
    FORMAT_1(3),
    RELEASE_0_3(14);

    private final int lastField;

    OlderBuild(int lastField) {
        this.lastField = lastField;
    }

    /** Removes the later fields from the hard state of the group, if there is one. */
    void rewrite(Storage storage) throws IOException {
        Optional<Bytes> stored = storage.log(Group.NAME).hardState();
        if (stored.isEmpty()) {
            return;
        }
        UnknownFieldSet.Builder older = UnknownFieldSet.newBuilder();
        UnknownFieldSet.parseFrom(stored.get().toArray()).asMap().forEach((number, field) -> {
            if (number <= lastField) {
                older.addField(number, field);
            }
        });
        Bytes state = Bytes.wrap(older.build().toByteArray());
        Log.Batch batch = new Log.Batch(Optional.of(state), OptionalLong.empty(), List.of(), Optional.empty());
        storage.write(List.of(new Storage.GroupBatch(Group.NAME, batch)));
    }
}
