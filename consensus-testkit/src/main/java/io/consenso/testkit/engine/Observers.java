// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.engine;

import io.consenso.PeerId;
import io.consenso.SnapshotMeta;
import io.consenso.engine.Engine;
import io.consenso.engine.EngineFactory;
import io.consenso.engine.Ready;
import io.consenso.spi.LogView;
import java.util.ArrayList;
import java.util.List;

/**
 * Combines several observers. They are called in their order.
 *
 * @param <M> the engines' messages
 */
public final class Observers<M> implements EngineObserver<M> {
    private final List<EngineObserver<M>> all;

    private Observers(List<EngineObserver<M>> all) {
        this.all = all;
    }

    /** Combines these observers. */
    public static <M> EngineObserver<M> of(List<? extends EngineObserver<M>> observers) {
        List<EngineObserver<M>> flat = new ArrayList<>();
        for (EngineObserver<M> observer : observers) {
            flat.addAll(observer instanceof Observers<M> several ? several.all : List.of(observer));
        }
        return new Observers<>(flat);
    }

    @Override
    public void booted(PeerId self, EngineFactory.Boot boot) {
        for (EngineObserver<M> observer : all) {
            observer.booted(self, boot);
        }
    }

    @Override
    public void ticked(PeerId self, long nowNanos) {
        for (EngineObserver<M> observer : all) {
            observer.ticked(self, nowNanos);
        }
    }

    @Override
    public void received(PeerId self, PeerId from, M message) {
        for (EngineObserver<M> observer : all) {
            observer.received(self, from, message);
        }
    }

    @Override
    public void proposed(PeerId self, List<Engine.Proposal> proposals) {
        for (EngineObserver<M> observer : all) {
            observer.proposed(self, proposals);
        }
    }

    @Override
    public void readAsked(PeerId self, long readId) {
        for (EngineObserver<M> observer : all) {
            observer.readAsked(self, readId);
        }
    }

    @Override
    public void forgotten(PeerId self, PeerId peer) {
        for (EngineObserver<M> observer : all) {
            observer.forgotten(self, peer);
        }
    }

    @Override
    public void disconnected(PeerId self, PeerId peer) {
        for (EngineObserver<M> observer : all) {
            observer.disconnected(self, peer);
        }
    }

    @Override
    public void persisted(PeerId self, long batch) {
        for (EngineObserver<M> observer : all) {
            observer.persisted(self, batch);
        }
    }

    @Override
    public void snapshotTaken(PeerId self, SnapshotMeta meta, long compactTo) {
        for (EngineObserver<M> observer : all) {
            observer.snapshotTaken(self, meta, compactTo);
        }
    }

    @Override
    public void snapshotInstalled(PeerId self, SnapshotMeta meta) {
        for (EngineObserver<M> observer : all) {
            observer.snapshotInstalled(self, meta);
        }
    }

    @Override
    public void polled(PeerId self, Ready<M> ready, LogView log) {
        for (EngineObserver<M> observer : all) {
            observer.polled(self, ready, log);
        }
    }

    @Override
    public void leaves(PeerId from, PeerId to, M message) {
        for (EngineObserver<M> observer : all) {
            observer.leaves(from, to, message);
        }
    }

    @Override
    public void diskLost(PeerId self) {
        for (EngineObserver<M> observer : all) {
            observer.diskLost(self);
        }
    }
}
