// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.feed;

import io.consenso.runtime.internal.node.Backoff;
import io.consenso.runtime.proto.ConsumerChange;
import io.consenso.spi.Host;
import java.time.Duration;
import java.util.ArrayDeque;

/**
 * The right of one runner to a consumer, within one leadership. Claims the consumer, stores its positions, and keeps
 * the runner close to the stored position. Lane of the runner only.
 */
final class ConsumerOwnership {
    /** At most this many handled events are not stored. The next runner repeats them. */
    static final int UNSTORED_MAX = 256;

    private final String name;
    private final long leadership;
    private final long runner;
    private final Consumers consumers;
    private final Host.Lane lane;
    private final ArrayDeque<Place> unstored = new ArrayDeque<>();
    private final Backoff repeat = new Backoff(Duration.ofSeconds(1), Duration.ofSeconds(8));
    private Stage stage = Stage.NEW;
    private boolean isNew;
    private long handledCount;
    private boolean isRepeatArmed;

    private enum Stage {
        NEW,
        CLAIMING,
        RUNNING,
        OVER
    }

    /** @param runner a random number that is not 0 */
    ConsumerOwnership(String name, long leadership, long runner, Consumers consumers, Host.Lane lane) {
        this.name = name;
        this.leadership = leadership;
        this.runner = runner;
        this.consumers = consumers;
        this.lane = lane;
    }

    /** Updates the stage from the leadership and the stored consumer. Call it before each step of the runner. */
    void update() {
        ConsumerPositions.Stored stored = consumers.positions().get(name);
        if (stage == Stage.OVER || leadership != consumers.leadership()) {
            stage = Stage.OVER;
        } else if (stored != null && stored.runner() == runner) {
            stage = Stage.RUNNING;
            isNew = stored.isNew();
            while (!isNew && !unstored.isEmpty() && !stored.handled().isBefore(unstored.element())) {
                unstored.remove();
            }
        } else if (stage == Stage.RUNNING) {
            stage = Stage.OVER;
        } else if (!consumers.positions().hasRoomFor(name)) {
            stage = Stage.NEW;
        } else if (stage == Stage.NEW) {
            stage = Stage.CLAIMING;
            propose(true);
        }
    }

    boolean isOver() {
        return stage == Stage.OVER;
    }

    /** Returns whether the runner may handle another event now. */
    boolean mayHandle() {
        return stage == Stage.RUNNING && unstored.size() < UNSTORED_MAX;
    }

    /**
     * Returns whether the group has stored where the consumer begins, and proposes that otherwise. Until then the
     * runner must handle no event: the next runner would take the consumer for new, and begin behind a gap without
     * reporting it.
     *
     * @param index the entry of the next event
     */
    boolean hasBegun(long index) {
        if (!isNew) {
            return true;
        } else if (unstored.isEmpty()) {
            handled(new Place(index, 0));
        }
        consumers.pending().flush();
        return false;
    }

    /** Stores that the events before this place are handled. */
    void handled(Place place) {
        unstored.add(place);
        // The handler may have returned long after this replica has stopped leading.
        if (leadership == consumers.leadership()) {
            propose(++handledCount % (UNSTORED_MAX / 2) == 0);
        }
    }

    /** Returns whether the group has stored the last handled place. */
    boolean isStored() {
        return unstored.isEmpty();
    }

    private void propose(boolean isUrgent) {
        ConsumerChange.Builder change =
                ConsumerChange.newBuilder().setName(name).setRunner(runner);
        if (stage == Stage.CLAIMING) {
            change.setClaim(true);
        } else {
            change.setHandled(unstored.getLast().stored());
        }
        consumers.pending().add(change.build());
        if (isUrgent) {
            consumers.pending().flush();
        }
        armRepeat();
    }

    private void armRepeat() {
        if (!isRepeatArmed) {
            isRepeatArmed = true;
            long storedBefore = storedCount();
            lane.after(repeat.pauseNanos(), () -> repeatIfLost(storedBefore));
        }
    }

    /** Returns a number that rises with each change of this runner that is applied. */
    private long storedCount() {
        return stage == Stage.CLAIMING ? -1 : handledCount - unstored.size();
    }

    private void repeatIfLost(long storedBefore) {
        isRepeatArmed = false;
        update();
        boolean isWaiting = stage == Stage.CLAIMING || (stage == Stage.RUNNING && !unstored.isEmpty());
        if (isWaiting && storedCount() == storedBefore) {
            repeat.grow();
            propose(true);
            return;
        }
        repeat.reset();
        if (isWaiting) {
            armRepeat();
        }
    }
}
