// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.EventPosition;
import io.consenso.FeedEvent;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.forwarding.ForwardingState;
import io.consenso.runtime.Replica;
import io.consenso.tests.runtime.fixture.ClusterTest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Flow;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** Tests a wrapper that knows nothing of the timers, events and views of its state machine. */
class WrappedStateTest extends ClusterTest<WrappedStateTest.Audited> {
    static final class Audited extends ForwardingState {
        final Notes notes;
        final List<String> seen = new ArrayList<>();

        Audited(Notes notes) {
            super(notes);
            this.notes = notes;
        }

        @Override
        public Bytes apply(Command command) {
            seen.add(command.payload().toUtf8());
            return super.apply(command);
        }

        @Override
        protected Bytes query(Bytes query, UnaryOperator<Bytes> wrapped) {
            return Bytes.ofUtf8("audited " + wrapped.apply(query).toUtf8());
        }
    }

    @Override
    public Audited machine(PeerId peer) {
        return new Audited(new Notes());
    }

    @Override
    public void forget() {}

    @Test
    void timersAndEventsSurviveASnapshotAndARestart() {
        PeerId leader = start(3, 1);
        cluster.await(send(leader, "note first"), SOON);
        cluster.await(send(leader, "in 5000 a note later"), SOON);
        run(500);
        cluster.peers().forEach(this::checkpoint);
        cluster.peers().forEach(cluster::crash);
        cluster.peers().forEach(cluster::restart);
        run(8_000);

        for (PeerId peer : cluster.peers()) {
            assertThat(cluster.machine(peer).notes.texts()).containsExactly("first", "later");
            assertThat(cluster.machine(peer).seen).containsExactly("note later");
            assertThat(events(peer)).containsExactly("first", "later");
        }
    }

    @Test
    void theQueriesOfViewsPassThroughTheWrapper() {
        PeerId leader = start(3, 1);
        cluster.await(send(leader, "note first"), SOON);

        assertThat(cluster.await(cluster.query(leader, Bytes.ofUtf8("size"), ReadMode.LINEARIZABLE), SOON))
                .isEqualTo(Bytes.ofUtf8("audited 1"));
        int size =
                cluster.await(cluster.call(leader, replica -> replica.read(Notes.View.class, Notes.View::size)), SOON);
        assertThat(size).isEqualTo(1);
        cluster.await(send(leader, "note second"), SOON);
        run(100);
        assertThat(cluster.machine(leader).notes.openViews).isEmpty();
    }

    private List<String> events(PeerId peer) {
        List<String> events = new ArrayList<>();
        Replica replica = cluster.replica(peer).orElseThrow();
        node(peer)
                .run(() -> replica.events(EventPosition.FIRST).subscribe(new Flow.Subscriber<FeedEvent<Bytes>>() {
                    @Override
                    public void onSubscribe(Flow.Subscription subscription) {
                        subscription.request(Long.MAX_VALUE);
                    }

                    @Override
                    public void onNext(FeedEvent<Bytes> event) {
                        events.add(event.value().toUtf8());
                    }

                    @Override
                    public void onError(Throwable failure) {
                        events.add(failure.toString());
                    }

                    @Override
                    public void onComplete() {}
                }));
        run(100);
        return events;
    }
}
