// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.timer;

import com.google.protobuf.ByteString;
import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.ForeignText;
import io.consenso.ReplicatedState;
import io.consenso.StateMachine;
import io.consenso.runtime.internal.core.request.Admission;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.wire.EntryCodec;
import io.consenso.runtime.proto.SnapshotHeader;
import io.consenso.runtime.proto.StoredTimerManifest;
import io.consenso.spi.Surroundings;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Stops a build that cannot decode a timer which an earlier build could decode. Apply lane only.
 *
 * <p>A command is <em>malformed</em> if even the build that set its timer could not decode it. No rollback would help,
 * so such a timer stops nothing, and fails when it fires. The manifest never changes an outcome, so replicas need not
 * agree on it.
 */
public final class TimerManifest {
    private static final Logger LOG = ForeignText.logger(TimerManifest.class);

    /** With more timers on disk, a start decodes only the examples, unless one of them fails. */
    private static final int SCANNED_MAX = 10_000;

    private static final int EXAMPLES_MAX = 256;
    private static final int EXAMPLE_BYTES_MAX = 4 << 10;
    private static final int MALFORMED_MAX = 10_000;

    private final ReplicaContext context;
    private final Codec<?> codec;
    private final Timers timers;
    private final Surroundings surroundings = Surroundings.capture();
    private final Map<Class<?>, Bytes> examples = new LinkedHashMap<>();
    private final Set<Integer> malformed = new TreeSet<>();
    private boolean hasMoreMalformed;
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
        Throwable failure = learn(timer.command());
        if (failure != null) {
            addMalformed(timer, failure);
        }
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

    private void addMalformed(Timer timer, Throwable failure) {
        int checksum = checksum(timer);
        if (malformed.size() < MALFORMED_MAX) {
            malformed.add(checksum);
        }
        hasMoreMalformed |= !malformed.contains(checksum);
        if (!hasWarned) {
            hasWarned = true;
            LOG.warn(
                    "{}: no build is known to decode the command of the timer {}. Correct the codec before the timer"
                            + " fires; further such timers are reported only when they fail",
                    context.name(),
                    ForeignText.quoted(timer.name()),
                    failure);
        }
    }

    /** Throws {@link IllegalArgumentException} if this build cannot decode a timer that is not malformed. */
    void requireDecodable(Timer timer) {
        surroundings.runKeepingInterrupt(() -> {
            Throwable failure = learn(timer.command());
            if (failure != null && !hasMoreMalformed && !malformed.contains(checksum(timer))) {
                throw refusal(timer, failure);
            }
        });
    }

    /** Adds the manifest to a header that already has the timers. */
    public void capture(SnapshotHeader.Builder header) {
        if (header.getTimersCount() == 0 && !header.hasDiskTimers()) {
            clear();
            return;
        }
        StoredTimerManifest.Builder stored = header.getTimerManifestBuilder();
        stored.addAllMalformed(malformed).setHasMoreMalformed(hasMoreMalformed);
        examples.values().forEach(command -> stored.addExamples(ByteString.copyFrom(command.asByteBuffer())));
    }

    /** Checks the restored timers. Throws {@link IllegalArgumentException} if this build would lose one. */
    public void restore(SnapshotHeader header) {
        clear();
        StoredTimerManifest stored = header.getTimerManifest();
        surroundings.runKeepingInterrupt(() -> {
            if (header.hasTimerManifest()
                    && header.getDiskTimers().getCount() > SCANNED_MAX
                    && stored.getExamplesList().stream()
                            .allMatch(each -> learn(Bytes.wrap(each.toByteArray())) == null)) {
                malformed.addAll(stored.getMalformedList());
                hasMoreMalformed = stored.getHasMoreMalformed();
            } else {
                // An example alone refuses nothing, because all timers of its class may have fired.
                scan(header);
            }
        });
    }

    private void scan(SnapshotHeader header) {
        Set<Integer> listed = Set.copyOf(header.getTimerManifest().getMalformedList());
        // Without a manifest, only a higher version shows that this is not the build that set the timers.
        boolean anyMayBeMalformed = header.hasTimerManifest()
                ? header.getTimerManifest().getHasMoreMalformed()
                : context.version().application()
                        <= EntryCodec.fromProto(header.getVersion()).application();
        timers.all().forEachOrdered(timer -> {
            Throwable failure = learn(timer.command());
            if (failure != null) {
                if (!anyMayBeMalformed && !listed.contains(checksum(timer))) {
                    throw refusal(timer, failure);
                }
                addMalformed(timer, failure);
            }
        });
    }

    private void clear() {
        examples.clear();
        malformed.clear();
        hasMoreMalformed = false;
    }

    private static int checksum(Timer timer) {
        CRC32C crc = new CRC32C();
        crc.update(timer.command().asByteBuffer());
        return (int) crc.getValue();
    }

    private static IllegalArgumentException refusal(Timer timer, Throwable failure) {
        return new IllegalArgumentException(
                "this build cannot decode the command of the timer " + ForeignText.quoted(timer.name())
                        + ". The timer is kept. Start the former build again, or declare the command with its stored"
                        + " names and fields, for example with @JsonTypeName or @JsonProperty. The codec reports: "
                        + ForeignText.line(failure.toString()),
                failure);
    }
}
