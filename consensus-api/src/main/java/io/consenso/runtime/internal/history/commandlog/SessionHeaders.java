// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.history.commandlog;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.consenso.runtime.internal.files.DirectoryHeader;
import io.consenso.runtime.proto.GroupVersion;
import io.consenso.runtime.proto.Identity;
import io.consenso.runtime.proto.SessionState;
import io.consenso.runtime.proto.SnapshotHeader;
import java.io.IOException;
import java.io.InputStream;

/** Reads the sessions from the header of a snapshot. Skips replies, timers and events, which can be large. */
final class SessionHeaders {
    private SessionHeaders() {}

    static SnapshotHeader read(InputStream snapshot) throws IOException {
        CodedInputStream in = CodedInputStream.newInstance(snapshot);
        var _ = in.pushLimit(in.readRawVarint32());
        SnapshotHeader.Builder header = SnapshotHeader.newBuilder();
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            switch (WireFormat.getTagFieldNumber(tag)) {
                case SnapshotHeader.TIME_MILLIS_FIELD_NUMBER -> header.setTimeMillis(in.readUInt64());
                case SnapshotHeader.NEXT_SESSION_FIELD_NUMBER -> header.setNextSession(in.readUInt64());
                case SnapshotHeader.CHANGED_AT_FIELD_NUMBER -> header.setChangedAt(in.readUInt64());
                case SnapshotHeader.VERSION_FIELD_NUMBER -> header.setVersion(GroupVersion.parseFrom(in.readBytes()));
                case SnapshotHeader.DIRECTORY_FIELD_NUMBER ->
                    header.setDirectory(GroupVersion.parseFrom(in.readBytes()));
                case SnapshotHeader.IDENTITY_FIELD_NUMBER -> header.setIdentity(Identity.parseFrom(in.readBytes()));
                case SnapshotHeader.SESSIONS_FIELD_NUMBER ->
                    header.addSessions(SessionState.parseFrom(in.readBytes()).toBuilder()
                            .clearReplies()
                            .clearRejections());
                default -> in.skipField(tag);
            }
        }
        if (in.getBytesUntilLimit() != 0) {
            throw new IOException("the header of the snapshot is incomplete");
        }
        return DirectoryHeader.unmarked(header.build());
    }
}
