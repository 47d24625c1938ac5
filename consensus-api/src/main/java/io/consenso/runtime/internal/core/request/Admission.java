// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.request;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.ConsensusException;
import io.consenso.ForeignText;
import io.consenso.internal.LengthPrefixed;
import io.consenso.runtime.internal.wire.CommandBlock;
import io.consenso.spi.MalformedFrameException;
import io.consenso.spi.Surroundings;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;

/**
 * Keeps commands that cannot be decoded out of the log, where a later build might read them as valid ones. Runs code of the
 * application, so not on the loop lane. Thread-safe.
 */
public final class Admission {
    /** The description of the rejection. It equals that of {@code TypedStateMachine.apply}. */
    public static final Bytes REFUSAL = Bytes.ofUtf8("the command cannot be decoded");

    private static final Logger LOG = ForeignText.logger("io.consenso.runtime.internal.request.Admission");
    private static final Set<Codec<?>> NEVER_FAILING = Set.of(Codec.BYTES, Codec.UTF8);

    private final String name;
    private final Codec<?> codec;
    private final Surroundings surroundings = Surroundings.capture();
    private final AtomicBoolean hasWarned = new AtomicBoolean();

    private Admission(String name, Codec<?> codec) {
        this.name = name;
        this.codec = codec;
    }

    /** Returns the check, which runs in the surroundings of the calling thread; empty if the codec takes all bytes. */
    public static Optional<Admission> of(String name, Codec<?> codec) {
        return canFail(codec) ? Optional.of(new Admission(name, codec)) : Optional.empty();
    }

    /** Returns false if the codec is known to take all bytes. */
    public static boolean canFail(Codec<?> codec) {
        return !NEVER_FAILING.contains(codec);
    }

    /** Throws {@link ConsensusException.Rejected} if the command cannot be decoded. For threads of the application. */
    public void require(Bytes command) {
        surroundings.runKeepingInterrupt(() -> {
            if (!isDecodable(command)) {
                throw new ConsensusException.Rejected(REFUSAL.toUtf8());
            }
        });
    }

    /**
     * Returns the block with an empty, rejected command in place of each one that cannot be decoded. The client has
     * numbered its commands, and the session must see every number.
     */
    public CommandBlock filter(CommandBlock block) throws MalformedFrameException {
        List<Integer> refused = new ArrayList<>();
        int position = 0;
        for (LengthPrefixed reader = block.reader(); reader.hasNext(); position++) {
            Bytes command = reader.next();
            if (!surroundings.call(() -> isDecodable(command))) {
                refused.add(position);
            }
        }
        return refused.isEmpty() ? block : block.refusing(refused);
    }

    private boolean isDecodable(Bytes command) {
        try {
            return codec.decode(command) != null;
        } catch (Throwable t) {
            // Also an Error, which would halt every replica that applies the command.
            if (!hasWarned.getAndSet(true)) {
                LOG.warn(
                        "{}: refuses a command that cannot be decoded; later ones are reported only to callers",
                        name,
                        t);
            }
            return false;
        }
    }
}
