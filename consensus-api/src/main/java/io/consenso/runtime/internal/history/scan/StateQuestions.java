// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.history.scan;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.ForeignText;
import io.consenso.StateView;
import io.consenso.WaitingTimer;
import io.consenso.internal.disk.InspectableView;
import io.consenso.runtime.internal.timer.Timers;
import io.consenso.runtime.proto.TimerPage;
import io.consenso.runtime.proto.TimerPageRequest;
import io.consenso.spi.Transport;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** Encodes and answers an administrator's questions about the state. The storage defines those about tables. */
public final class StateQuestions {
    public static final String TABLES = "tables";
    public static final String TIMERS = "timers";

    private static final int REPLY_BYTES_MAX = 16 << 20;
    private static final int HEADER_BYTES = 4 << 10;

    private StateQuestions() {}

    /** Returns how much a reply may carry over a transport. */
    public static int replyBytesMax(Transport transport) {
        return Math.min(REPLY_BYTES_MAX, transport.frameBytesMax() - HEADER_BYTES);
    }

    public static Bytes answerTables(StateView view, Bytes question, int bytesMax) {
        return view.feature(InspectableView.class)
                .orElseThrow(StateQuestions::noTables)
                .inspect(question, bytesMax);
    }

    public static ConsensusException noTables() {
        return new ConsensusException.NotSupported("the state has no tables: it is no RocksStateMachine, or a wrapper"
                + " hides its views. A state in the heap shows only its timers");
    }

    public static Bytes askTimers(String prefix, @Nullable String after) {
        TimerPageRequest.Builder request = TimerPageRequest.newBuilder().setPrefix(prefix);
        return Bytes.wrap(
                (after == null ? request : request.setAfter(after)).build().toByteArray());
    }

    /** Answers a question of {@link #askTimers}, with a function such as {@code Replica.timers}. */
    public static CompletableFuture<Bytes> answerTimers(
            BiFunction<String, @Nullable String, CompletableFuture<List<WaitingTimer>>> timers,
            Bytes question,
            int bytesMax) {
        try {
            TimerPageRequest request = TimerPageRequest.parseFrom(question.asByteBuffer());
            return timers.apply(request.getPrefix(), request.hasAfter() ? request.getAfter() : null)
                    .thenApply(page -> encode(page, bytesMax));
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException("the request for timers is malformed", e);
        }
    }

    private static Bytes encode(List<WaitingTimer> timers, int bytesMax) {
        TimerPage.Builder page = TimerPage.newBuilder();
        long bytes = 0;
        for (WaitingTimer timer : timers) {
            TimerPage.Row row = TimerPage.Row.newBuilder()
                    .setName(timer.name())
                    .setIsLease(timer.isLease())
                    .setMillis(timer.millis())
                    .setCommand(UnsafeByteOperations.unsafeWrap(timer.command().asByteBuffer()))
                    .build();
            bytes += CodedOutputStream.computeMessageSize(TimerPage.ROWS_FIELD_NUMBER, row);
            if (bytes <= bytesMax) {
                page.addRows(row);
            } else if (page.getRowsCount() == 0) {
                throw new ConsensusException.NotSupported("the timer " + ForeignText.quoted(timer.name())
                        + " exceeds the transport's frameBytesMax; read it from a backup");
            } else {
                break;
            }
        }
        return Bytes.wrap(page.build().toByteArray());
    }

    public static List<WaitingTimer> decodeTimers(Bytes answer) throws IOException {
        return TimerPage.parseFrom(answer.asByteBuffer()).getRowsList().stream()
                .map(row -> new WaitingTimer(
                        row.getName(),
                        row.getIsLease(),
                        row.getMillis(),
                        Bytes.wrap(row.getCommand().toByteArray())))
                .toList();
    }

    /** Returns whether a timer has failed, and waits for a new version. */
    public static boolean isParked(WaitingTimer timer) {
        return !timer.isLease() && timer.millis() == Timers.PARKED_MILLIS;
    }
}
