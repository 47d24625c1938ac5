// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli.internal.state;

import io.consenso.Bytes;
import io.consenso.WaitingTimer;
import io.consenso.client.Admin;
import io.consenso.runtime.internal.history.scan.StateQuestions;
import io.consenso.storage.rocksdb.proto.TableReply;
import io.consenso.storage.rocksdb.proto.TableRequest;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The state of one group or partition, which is running or in a backup. */
public interface StateSource {
    TableReply ask(TableRequest request) throws IOException;

    /** Returns the next timers by name, and none at the end. */
    List<WaitingTimer> timers(String prefix, @Nullable String after) throws IOException;

    /** Returns the state of a running group. Any replica can answer the next request, so a scan survives a fail-over. */
    static StateSource of(Admin admin) {
        return new StateSource() {
            @Override
            public TableReply ask(TableRequest request) throws IOException {
                return TableReply.parseFrom(admin.inspect(StateQuestions.TABLES, Bytes.wrap(request.toByteArray()))
                        .join()
                        .asByteBuffer());
            }

            @Override
            public List<WaitingTimer> timers(String prefix, @Nullable String after) throws IOException {
                return StateQuestions.decodeTimers(
                        admin.inspect(StateQuestions.TIMERS, StateQuestions.askTimers(prefix, after))
                                .join());
            }
        };
    }
}
