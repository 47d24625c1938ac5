// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.explore.check;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.DiskState;
import io.consenso.EffectSource;
import io.consenso.Effects;
import io.consenso.PeerId;
import io.consenso.StateView;
import io.consenso.ViewableState;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A {@link LedgerMachine} whose snapshots are directories and whose queries use views. Each command emits its position, and
 * some set a timer with their negated number as the command.
 */
public final class FeaturedLedgerMachine extends LedgerMachine implements DiskState, ViewableState, EffectSource {
    private static final String IMMUTABLE = "origin";
    private static final String CHANGING = "state";
    private static final int COMMANDS_PER_TIMER = 3;

    /** The longest delay outlasts the time after which a group sleeps. */
    private static final long[] DELAYS_MILLIS = {0, 5, 100, 1_500};

    private final PeerId peer;
    private @Nullable Effects effects;
    private @Nullable Path live;

    public FeaturedLedgerMachine(PeerId peer, Supplier<History> history) {
        super(peer, history);
        this.peer = peer;
    }

    @Override
    public void attach(Effects attached) {
        effects = attached;
    }

    @Override
    public Bytes apply(Command command) {
        long number = command.payload().toLong();
        if (number < 0) {
            ledger().fires(peer, number, command.timeMillis());
        } else if (number % COMMANDS_PER_TIMER == 0) {
            long at = command.timeMillis() + DELAYS_MILLIS[(int) (number % DELAYS_MILLIS.length)];
            Objects.requireNonNull(effects).schedule("of " + number, at, Bytes.ofLong(-number));
            ledger().scheduled(-number, at);
        }
        Objects.requireNonNull(effects).emit(Bytes.ofLong(count() + 1));
        return super.apply(command);
    }

    @Override
    public StateView view(long index) {
        Bytes reply = query(Bytes.EMPTY);
        return _ -> reply;
    }

    @Override
    public void open(Path directory) throws IOException {
        live = directory;
        if (!Files.exists(directory.resolve(CHANGING))) {
            Files.writeString(directory.resolve(IMMUTABLE), "begun by " + peer);
            restore(new ByteArrayInputStream(new byte[2 * Long.BYTES]));
        } else if (Files.readString(directory.resolve(IMMUTABLE)).startsWith("begun by ")) {
            restore(new ByteArrayInputStream(Files.readAllBytes(directory.resolve(CHANGING))));
        } else {
            throw new IOException("the immutable file is damaged");
        }
    }

    @Override
    public void capture(Path target) throws IOException {
        Files.createDirectory(target);
        Files.createLink(target.resolve(IMMUTABLE), Objects.requireNonNull(live).resolve(IMMUTABLE));
        try (OutputStream out = Files.newOutputStream(target.resolve(CHANGING))) {
            snapshot().writeTo(out);
        }
    }

    @Override
    public boolean isImmutable(String name) {
        return name.equals(IMMUTABLE);
    }

    @Override
    public void close() {
        live = null;
    }
}
