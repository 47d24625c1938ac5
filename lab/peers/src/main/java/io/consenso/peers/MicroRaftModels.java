// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.peers;

import static java.util.Objects.requireNonNull;

import io.microraft.RaftEndpoint;
import io.microraft.model.impl.groupop.DefaultUpdateRaftGroupMembersOpOrBuilder;
import io.microraft.model.impl.log.DefaultLogEntryOrBuilder;
import io.microraft.model.impl.log.DefaultRaftGroupMembersViewOrBuilder;
import io.microraft.model.impl.log.DefaultSnapshotChunkOrBuilder;
import io.microraft.model.impl.log.DefaultSnapshotEntryOrBuilder;
import io.microraft.model.impl.message.DefaultAppendEntriesFailureResponseOrBuilder;
import io.microraft.model.impl.message.DefaultAppendEntriesRequestOrBuilder;
import io.microraft.model.impl.message.DefaultAppendEntriesSuccessResponseOrBuilder;
import io.microraft.model.impl.message.DefaultInstallSnapshotRequestOrBuilder;
import io.microraft.model.impl.message.DefaultInstallSnapshotResponseOrBuilder;
import io.microraft.model.impl.message.DefaultPreVoteRequestOrBuilder;
import io.microraft.model.impl.message.DefaultPreVoteResponseOrBuilder;
import io.microraft.model.impl.message.DefaultTriggerLeaderElectionRequestOrBuilder;
import io.microraft.model.impl.message.DefaultVoteRequestOrBuilder;
import io.microraft.model.impl.message.DefaultVoteResponseOrBuilder;
import io.microraft.model.impl.persistence.DefaultRaftEndpointPersistentStateOrBuilder;
import io.microraft.model.impl.persistence.DefaultRaftTermPersistentStateOrBuilder;
import io.microraft.model.log.LogEntry;
import io.microraft.model.log.RaftGroupMembersView;
import io.microraft.model.log.SnapshotChunk;
import io.microraft.model.persistence.RaftEndpointPersistentState;
import io.microraft.model.persistence.RaftTermPersistentState;
import io.microraft.persistence.RaftStoreSerializer;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Encodes the default model classes of MicroRaft, which leaves this to its users, field by field. */
final class MicroRaftModels implements RaftStoreSerializer {
    private static final List<Model> MODELS = Stream.of(
                    DefaultAppendEntriesRequestOrBuilder.class,
                    DefaultAppendEntriesSuccessResponseOrBuilder.class,
                    DefaultAppendEntriesFailureResponseOrBuilder.class,
                    DefaultLogEntryOrBuilder.class,
                    DefaultPreVoteRequestOrBuilder.class,
                    DefaultPreVoteResponseOrBuilder.class,
                    DefaultVoteRequestOrBuilder.class,
                    DefaultVoteResponseOrBuilder.class,
                    DefaultTriggerLeaderElectionRequestOrBuilder.class,
                    DefaultInstallSnapshotRequestOrBuilder.class,
                    DefaultInstallSnapshotResponseOrBuilder.class,
                    DefaultSnapshotChunkOrBuilder.class,
                    DefaultSnapshotEntryOrBuilder.class,
                    DefaultRaftGroupMembersViewOrBuilder.class,
                    DefaultUpdateRaftGroupMembersOpOrBuilder.class,
                    DefaultRaftEndpointPersistentStateOrBuilder.class,
                    DefaultRaftTermPersistentStateOrBuilder.class)
            .map(Model::of)
            .toList();
    private static final ClassValue<Integer> NUMBERS = new ClassValue<>() {
        @Override
        protected Integer computeValue(Class<?> type) {
            return MODELS.stream().map(Model::type).toList().indexOf(type);
        }
    };

    /** A replica. */
    record Member(Integer id) implements RaftEndpoint {
        @Override
        public Object getId() {
            return id;
        }
    }

    private record Model(Class<?> type, Constructor<?> constructor, List<Field> fields) {
        static Model of(Class<?> type) {
            try {
                Constructor<?> constructor = type.getConstructor();
                List<Field> fields = Stream.of(type, type.getSuperclass())
                        .flatMap(part -> Arrays.stream(part.getDeclaredFields()))
                        .filter(field -> !Modifier.isStatic(field.getModifiers()))
                        .peek(field -> field.setAccessible(true))
                        .toList();
                return new Model(type, constructor, fields);
            } catch (NoSuchMethodException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    byte[] encode(Object model) {
        try {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream(256);
            write(new DataOutputStream(bytes), model);
            return bytes.toByteArray();
        } catch (IOException | ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    @Nullable
    Object decode(byte[] bytes) {
        try {
            return requireNonNull(read(new DataInputStream(new ByteArrayInputStream(bytes))));
        } catch (IOException | ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    private static void write(DataOutputStream out, @Nullable Object value)
            throws IOException, ReflectiveOperationException {
        if (value == null) {
            out.writeByte('0');
        } else if (value instanceof Long number) {
            out.writeByte('L');
            out.writeLong(number);
        } else if (value instanceof Integer number) {
            out.writeByte('I');
            out.writeInt(number);
        } else if (value instanceof Boolean flag) {
            out.writeByte(flag ? 'T' : 'F');
        } else if (value instanceof byte[] bytes) {
            out.writeByte('B');
            out.writeInt(bytes.length);
            out.write(bytes);
        } else if (value instanceof Member member) {
            out.writeByte('M');
            out.writeInt(member.id());
        } else if (value instanceof Collection<?> values) {
            out.writeByte('C');
            out.writeInt(values.size());
            for (Object element : values) {
                write(out, element);
            }
        } else {
            int number = NUMBERS.get(value.getClass());
            out.writeByte(number);
            for (Field field : MODELS.get(number).fields()) {
                write(out, field.get(value));
            }
        }
    }

    private static @Nullable Object read(DataInputStream in) throws IOException, ReflectiveOperationException {
        byte tag = in.readByte();
        return switch (tag) {
            case '0' -> null;
            case 'L' -> in.readLong();
            case 'I' -> in.readInt();
            case 'T' -> true;
            case 'F' -> false;
            case 'B' -> in.readNBytes(in.readInt());
            case 'M' -> new Member(in.readInt());
            case 'C' -> {
                List<@Nullable Object> values = new ArrayList<>();
                for (int left = in.readInt(); left > 0; left--) {
                    values.add(read(in));
                }
                yield values;
            }
            default -> {
                Object model = MODELS.get(tag).constructor().newInstance();
                for (Field field : MODELS.get(tag).fields()) {
                    field.set(model, read(in));
                }
                yield model;
            }
        };
    }

    private <T> Serializer<T> serializer(Class<T> type) {
        return new Serializer<>() {
            @Override
            public byte[] serialize(T element) {
                return encode(element);
            }

            @Override
            public T deserialize(byte[] bytes) {
                return requireNonNull(type.cast(decode(bytes)));
            }
        };
    }

    @Override
    public Serializer<RaftGroupMembersView> raftGroupMembersViewSerializer() {
        return serializer(RaftGroupMembersView.class);
    }

    @Override
    public Serializer<RaftEndpoint> raftEndpointSerializer() {
        return serializer(RaftEndpoint.class);
    }

    @Override
    public Serializer<LogEntry> logEntrySerializer() {
        return serializer(LogEntry.class);
    }

    @Override
    public Serializer<SnapshotChunk> snapshotChunkSerializer() {
        return serializer(SnapshotChunk.class);
    }

    @Override
    public Serializer<RaftEndpointPersistentState> raftEndpointPersistentStateSerializer() {
        return serializer(RaftEndpointPersistentState.class);
    }

    @Override
    public Serializer<RaftTermPersistentState> raftTermPersistentState() {
        return serializer(RaftTermPersistentState.class);
    }
}
