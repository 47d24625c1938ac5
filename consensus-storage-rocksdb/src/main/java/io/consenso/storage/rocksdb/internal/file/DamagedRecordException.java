// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.file;

import java.io.IOException;

/** A record of the log or a snapshot differs from what was written, is missing, or does not match the other records. */
public final class DamagedRecordException extends IOException {
    private static final long serialVersionUID = 1;

    public DamagedRecordException(String group, long index, String problem) {
        super("group '" + group + "', entry " + index + " is damaged: " + problem);
    }

    public DamagedRecordException(String problem) {
        super(problem);
    }
}
