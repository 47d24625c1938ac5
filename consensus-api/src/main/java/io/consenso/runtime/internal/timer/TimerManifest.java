// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.timer;

import com.google.protobuf.ByteString;
import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.ForeignText;
import io.consenso.ReplicatedState;
import io.consenso.StateMachine;
import io.consenso.UserData;
import io.consenso.Version;
import io.consenso.runtime.internal.core.request.Admission;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.wire.EntryCodec;
import io.consenso.runtime.internal.wire.LegacyRule;
import io.consenso.runtime.proto.SnapshotHeader;
import io.consenso.runtime.proto.StoredTimerManifest;
import io.consenso.spi.Surroundings;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Stops a build that cannot decode a timer which an earlier build could decode. Apply lane only.
 *
 * <p>It stops only with evidence that a rollback would help. Otherwise, {@link GroupTimers} parks the timer when it
 * fires. What the manifest knows never changes an outcome, so replicas need not agree on it.
 */
public final class TimerManifest {
    private static final Logger LOG = ForeignText.logger(TimerManifest.class);

    /** How many timers on disk a start decodes, unless one of the examples fails. */
    private static final int SCANNED_MAX = 10_000;

    private static final int EXAMPLES_MAX = 256;
    private static final int EXAMPLE_BYTES_MAX = 4 << 10;

    private final ReplicaContext context;
    private final Codec<?> codec;
    private final Timers timers;
    private final Surroundings surroundings = Surroundings.capture();
    private final Map<Class<?>, Bytes> examples = new LinkedHashMap<>();
    private boolean areAllDecoded = true;
    private boolean hasWarned;

    private TimerManifest(ReplicaContext context, Codec<?> codec, Timers timers) {
        this.context = context;
        this.codec = codec;
        this.timers = timers;
    }

    /** Returns null unless the state declares a codec of its commands that can fail. */
    static @Nullable TimerManifest of(ReplicaContext context, ReplicatedState state, Timers timers) {
        Codec<?> codec =
                state instanceof StateMachine machine ? machine.admissionCodec().orElse(null) : null;
        return codec != null && Admission.canFail(codec) ? new TimerManifest(context, codec, timers) : null;
    }

    /** Records a timer. Call it within the call of the state machine that sets the timer. */
    public void add(Timer timer) {
        check(timer, false);
    }

    /** Decodes a command, and may keep it as an example. Returns the failure of the codec, if any. */
    private @Nullable Throwable learn(Bytes command) {
        Class<?> type;
        try {
            type = Objects.requireNonNull(codec.decode(command), "the codec returns null")
                    .getClass();
        } catch (Exception | StackOverflowError | LinkageError | AssertionError e) {
            return e;
        }
        Bytes known = examples.get(type);
        // Codecs omit empty fields, so the longest command tends to have the most fields.
        boolean isBetter = known == null ? examples.size() < EXAMPLES_MAX : command.length() > known.length();
        if (isBetter && command.length() <= EXAMPLE_BYTES_MAX) {
            examples.put(type, command);
        }
        return null;
    }

    /** Returns whether this build can decode the command. Throws if it cannot, but an earlier build could. */
    boolean check(Timer timer) {
        return surroundings.call(() -> check(timer, areAllDecoded));
    }

    private boolean check(Timer timer, boolean isRequired) {
        Throwable failure = learn(timer.command());
        if (failure == null) {
            return true;
        } else if (isRequired) {
            throw refusal(timer, failure);
        }
        areAllDecoded = false;
        if (!hasWarned) {
            hasWarned = true;
            UserData.log("{}: cannot decode the command of {}", context.name(), named(timer));
            LOG.warn(
                    "{}: no build is known to decode the command of {}. Correct the codec before the timer"
                            + " fires; further such timers are reported only when they fail",
                    context.name(),
                    shown(timer),
                    failure);
        }
        return false;
    }

    /** Replaces the examples, which may be from timers that are gone, by commands of waiting timers. */
    public void renewExamples() {
        examples.clear();
        try (Stream<Timer> all = timers.all()) {
            all.limit(SCANNED_MAX).forEachOrdered(timer -> surroundings.call(() -> check(timer, false)));
        }
    }

    /** Adds the manifest to a header that already has the timers. */
    public void capture(SnapshotHeader.Builder header) {
        if (header.getTimersCount() == 0 && !header.hasDiskTimers()) {
            examples.clear();
            areAllDecoded = true;
            return;
        }
        StoredTimerManifest.Builder stored = header.getTimerManifestBuilder();
        stored.setAllDecoded(areAllDecoded);
        examples.values().forEach(command -> stored.addExamples(ByteString.copyFrom(command.asByteBuffer())));
    }

    /** Checks the restored timers. Throws {@link IllegalArgumentException} if this build would lose one. */
    public void restore(SnapshotHeader header) {
        surroundings.runKeepingInterrupt(() -> scan(header));
    }

    private void scan(SnapshotHeader header) {
        StoredTimerManifest stored = header.getTimerManifest();
        examples.clear();
        // An example alone refuses nothing, because all timers of its class may have fired.
        boolean hasChanged =
                stored.getExamplesList().stream().anyMatch(each -> learn(Bytes.wrap(each.toByteArray())) != null);
        boolean isWhole = hasChanged || header.getDiskTimers().getCount() <= SCANNED_MAX;
        areAllDecoded = isWhole || stored.getAllDecoded();
        // Where timers cannot be parked yet, a higher version must suffice as evidence of another build.
        Version group = EntryCodec.fromProto(header.getVersion());
        boolean isSuspect = hasChanged
                || (LegacyRule.NO_PARKED_TIMERS.appliesTo(group)
                        && context.version().application() > group.application());
        try (Stream<Timer> all = timers.all()) {
            all.limit(isWhole ? Long.MAX_VALUE : SCANNED_MAX)
                    .forEachOrdered(timer ->
                            check(timer, stored.getAllDecoded() || (isSuspect && timer.due() != Timers.PARKED_MILLIS)));
        }
    }

    private static String named(Timer timer) {
        return "the timer " + ForeignText.quoted(timer.name());
    }

    private String shown(Timer timer) {
        return context.host().showsUserData() ? named(timer) : "a timer";
    }

    private IllegalArgumentException refusal(Timer timer, Throwable failure) {
        UserData.log("{}: cannot decode the command of {}", context.name(), named(timer));
        return new IllegalArgumentException(
                "this build cannot decode the command of " + shown(timer)
                        + ". The timer is kept. Start the former build again, or declare the command with its stored"
                        + " names and fields, for example with @JsonTypeName or @JsonProperty. The codec reports: "
                        + ForeignText.line(context.describe(failure)),
                failure);
    }
}
