// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.forwarding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.Command;
import io.consenso.DiskState;
import io.consenso.EffectSource;
import io.consenso.Effects;
import io.consenso.MigratingState;
import io.consenso.Schema;
import io.consenso.SimpleStateMachine;
import io.consenso.StateMachine;
import io.consenso.StateView;
import io.consenso.TypedStateMachine;
import io.consenso.ViewableState;
import io.consenso.spi.Storage;
import io.consenso.spi.Transport;
import java.io.InputStream;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** A method with a default needs no override to compile, so only these tests notice that a wrapper misses it. */
class ForwardingTest {
    private static final Map<Class<?>, Object> SAMPLES = Map.of(
            int.class,
            7,
            long.class,
            8L,
            boolean.class,
            true,
            String.class,
            "text",
            Bytes.class,
            Bytes.ofUtf8("bytes"),
            Class.class,
            Runnable.class,
            Optional.class,
            Optional.empty());

    /** The name of each call of a wrapped object. */
    private final List<String> calls = new ArrayList<>();

    @Test
    void aTransportForwardsEveryMethod() throws Exception {
        assertForwards(Transport.class, transport -> new ForwardingTransport(transport) {});
    }

    @Test
    void aStorageForwardsEveryMethod() throws Exception {
        assertForwards(Storage.class, storage -> new ForwardingStorage(storage) {});
    }

    @Test
    void aStateForwardsEveryMethod() throws Exception {
        assertForwards(StateMachine.class, machine -> new ForwardingState(machine) {});
    }

    @Test
    void aViewForwardsEveryMethod() throws Exception {
        assertForwards(
                StateView.class,
                view -> new ForwardingState(machineWith(ViewableState.class, _ -> view)) {}.feature(ViewableState.class)
                        .orElseThrow()
                        .view(1));
    }

    @Test
    void aMissingMethodIsFound() {
        record OnlyQueries(StateView view) implements StateView {
            @Override
            public Bytes query(Bytes query) {
                return view.query(query);
            }
        }

        assertThatThrownBy(() -> assertForwards(StateView.class, OnlyQueries::new))
                .isInstanceOf(AssertionError.class);
    }

    @Test
    void aSubclassCannotReplaceTheFeatures() throws Exception {
        DiskState disk = recorder(DiskState.class);

        assertThat(new ForwardingState(machineWith(DiskState.class, disk)) {}.feature(DiskState.class))
                .containsSame(disk);
        assertThat(ForwardingState.class.getMethod("feature", Class.class).getModifiers())
                .matches(Modifier::isFinal);
    }

    @Test
    void aWrapperWithEffectsOrResourcesSharesThem() throws Exception {
        final class Both extends ForwardingState implements EffectSource, AutoCloseable {
            Both(StateMachine machine) {
                super(machine);
            }

            @Override
            public void attach(Effects effects) {
                calls.add("own attach");
            }

            @Override
            public void close() {
                calls.add("own close");
            }
        }
        Both emitting = new Both(machineWith(EffectSource.class, recorder(EffectSource.class)));
        Both closing = new Both(machineWith(AutoCloseable.class, recorder(AutoCloseable.class)));

        emitting.feature(EffectSource.class).orElseThrow().attach(recorder(Effects.class));
        closing.feature(AutoCloseable.class).orElseThrow().close();

        assertThat(calls).containsExactly("attach", "own attach", "own close", "close");
        assertThat(closing.feature(EffectSource.class)).containsSame(closing);
    }

    @Test
    void aWrapperMustNotHideViews() {
        final class WithViews extends ForwardingState implements ViewableState {
            WithViews(StateMachine machine) {
                super(machine);
            }

            @Override
            public StateView view(long index) {
                return query -> query;
            }
        }

        assertThatThrownBy(() -> new WithViews(machineWith(ViewableState.class, recorder(ViewableState.class))))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("must not implement ViewableState");
        assertThat(new WithViews(recorder(StateMachine.class)).feature(ViewableState.class))
                .containsInstanceOf(WithViews.class);
    }

    @Test
    void aWrapperPassesMigrationsOnAndMustNotHideThem() {
        abstract class Migrating extends ForwardingState implements MigratingState {
            Migrating(StateMachine machine) {
                super(machine);
            }

            @Override
            public Set<Integer> migrationVersions() {
                return Set.of();
            }

            @Override
            public Part planPart(int version, int rowsMax) {
                return new Part(Bytes.EMPTY, 0, 0);
            }

            @Override
            public void applyPart(int version, Bytes changes) {}
        }
        MigratingState wrapped = recorder(MigratingState.class);
        StateMachine machine = machineWith(MigratingState.class, wrapped);

        assertThat(new ForwardingState(machine) {}.feature(MigratingState.class))
                .containsSame(wrapped);
        assertThatThrownBy(() -> new Migrating(machine) {})
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("must not implement MigratingState");
    }

    @Test
    void aWrapperMustNotPutFilesInPlaceOfTheSnapshots() {
        final class WithFiles extends ForwardingState implements DiskState {
            WithFiles(StateMachine machine) {
                super(machine);
            }

            @Override
            public void open(Path live) {}

            @Override
            public void capture(Path target) {}

            @Override
            public void close() {}
        }

        assertThatThrownBy(() -> new WithFiles(recorder(StateMachine.class)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("must not implement DiskState");
    }

    @Test
    void ownSnapshotsAroundAStateOnDiskCauseAWarning() {
        final class WithSnapshots extends ForwardingState {
            WithSnapshots(StateMachine machine) {
                super(machine);
            }

            @Override
            public Snapshot snapshot() {
                return out -> out.write(1);
            }
        }
        StateMachine onDisk = machineWith(DiskState.class, recorder(DiskState.class));

        assertThat(warningsOf(() -> new WithSnapshots(onDisk)))
                .singleElement()
                .asString()
                .contains("WithSnapshots overrides snapshot or restore");
        assertThat(warningsOf(() -> new WithSnapshots(recorder(StateMachine.class))))
                .isEmpty();
        assertThat(warningsOf(() -> new ForwardingState(onDisk) {})).isEmpty();
    }

    @Test
    void aTypedStateMachineThatNobodyAttachesWarnsOnceOfItsTimers() {
        final class Reminder extends SimpleStateMachine<String, String> {
            Reminder() {
                super(Schema.of(Codec.UTF8, Codec.UTF8));
            }

            @Override
            protected String apply(String name) {
                context().schedule(name, 1, name);
                return name;
            }

            @Override
            public Snapshot snapshot() {
                return _ -> {};
            }

            @Override
            public void restore(InputStream in) {}
        }
        Command command = new Command(1, 0, 0, 0, Bytes.ofUtf8("tea"));
        StateMachine hidden = new Reminder();
        StateMachine wrapped = new ForwardingState(new Reminder()) {};
        wrapped.feature(EffectSource.class).orElseThrow().attach(recorder(Effects.class));

        assertThat(warningsOf(TypedStateMachine.class, () -> List.of(hidden.apply(command), hidden.apply(command))))
                .singleElement()
                .asString()
                .contains("Reminder drops its timers and events", "extend ForwardingState");
        assertThat(warningsOf(TypedStateMachine.class, () -> wrapped.apply(command)))
                .isEmpty();
        assertThat(calls).containsExactly("schedule");
    }

    private static List<String> warningsOf(Supplier<ForwardingState> creation) {
        return warningsOf(ForwardingState.class, creation);
    }

    private static List<String> warningsOf(Class<?> source, Supplier<?> action) {
        Logger logger = (Logger) LoggerFactory.getLogger(source);
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.setLevel(Level.WARN);
        logger.addAppender(log);
        try {
            assertThat(action.get()).isNotNull();
        } finally {
            logger.detachAppender(log);
            logger.setLevel(null);
        }
        return log.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    }

    private <T> void assertForwards(Class<T> type, UnaryOperator<T> wrap) throws Exception {
        for (Method method : type.getMethods()) {
            if (Modifier.isStatic(method.getModifiers())) {
                continue;
            }
            Object[] arguments =
                    Stream.of(method.getParameterTypes()).map(SAMPLES::get).toArray();
            Object result = SAMPLES.get(method.getReturnType());
            List<Object> seen = new ArrayList<>();
            T wrapper = wrap.apply(proxy(type, (_, called, given) -> {
                seen.add(called.getName());
                seen.add(given == null ? new Object[0] : given);
                return result;
            }));

            assertThat(method.invoke(wrapper, arguments)).as("%s", method).isEqualTo(result);
            assertThat(seen).as("%s", method).containsExactly(method.getName(), arguments);
        }
    }

    private <T> T recorder(Class<T> type) {
        return proxy(type, (_, called, _) -> {
            calls.add(called.getName());
            return SAMPLES.get(called.getReturnType());
        });
    }

    private static <T> StateMachine machineWith(Class<T> type, T feature) {
        return proxy(StateMachine.class, (_, _, given) -> given[0] == type ? Optional.of(feature) : Optional.empty());
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(ForwardingTest.class.getClassLoader(), new Class<?>[] {type}, handler));
    }
}
