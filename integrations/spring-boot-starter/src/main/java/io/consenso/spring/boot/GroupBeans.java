// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot;

import io.consenso.ForeignText;
import io.consenso.GroupCalls;
import io.consenso.PeerId;
import io.consenso.ReplicatedState;
import io.consenso.Schema;
import io.consenso.TypedGroup;
import io.consenso.TypedStateMachine;
import io.consenso.client.Client;
import io.consenso.forwarding.ForwardingState;
import io.consenso.partitions.PartitionCalls;
import io.consenso.partitions.PartitionClient;
import io.consenso.partitions.Partitions;
import io.consenso.partitions.TypedPartitions;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.factory.BeanCurrentlyInCreationException;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.beans.factory.support.AutowireCandidateQualifier;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.env.Environment;

/** Finds the groups among the bean definitions, and defines their handles and the {@link Node}. */
final class GroupBeans implements BeanDefinitionRegistryPostProcessor {
    /** The bean that owns all replicas or clients. */
    static final String GROUPS = "consensoGroups";

    static final String PARTITION_NAMES = "consenso.client.partition-names";

    private static final Logger LOG = ForeignText.logger(GroupBeans.class);
    private static final int NAME_LENGTH_MAX = 128;

    /** The state machines of the starter, with the properties that rename their groups. */
    private static final Map<String, String> NAME_PROPERTIES = Map.of(
            "consensoCoordinationMachine", "consenso.coordination.group",
            "consensoShedLockMachine", "consenso.shedlock.group");

    private final DefaultListableBeanFactory beans;
    private final Environment environment;
    private final Mode mode;
    private final Map<String, String> machines = new TreeMap<>();
    private final Map<String, String> schemas = new TreeMap<>();
    private final Map<String, String> factories = new TreeMap<>();
    private final Map<String, Start> starts = new ConcurrentHashMap<>();

    private volatile Consumer<Object> handleAction = _ -> {};

    private record Start(Thread thread, CompletableFuture<?> handle) {}

    GroupBeans(DefaultListableBeanFactory beans, Environment environment, Mode mode) {
        this.beans = beans;
        this.environment = environment;
        this.mode = mode;
    }

    Mode mode() {
        return mode;
    }

    /** Returns the groups that have a state machine. */
    Set<String> names() {
        return machines.keySet();
    }

    /** Returns the partitions that have a factory. */
    Set<String> partitionNames() {
        return factories.keySet();
    }

    boolean isOfPartitions(String group) {
        return PartitionSets.ownerOf(group).filter(factories::containsKey).isPresent();
    }

    /** Returns false for a group that an auto-configuration adds. Only a qualifier selects its handles. */
    boolean isOfApplication(String group) {
        return declaringBean(group)
                .flatMap(this::definition)
                .map(RootBeanDefinition::isDefaultCandidate)
                .orElse(true);
    }

    private Optional<String> declaringBean(String group) {
        return Stream.of(machines, schemas, factories)
                .flatMap(found -> Stream.ofNullable(found.get(group)))
                .findFirst();
    }

    /** Returns the property that names this group, if it is one of the starter. */
    Optional<String> renamingProperty(String group) {
        return Optional.ofNullable(NAME_PROPERTIES.get(machineBean(group)));
    }

    @Override
    public void postProcessBeanDefinitionRegistry(BeanDefinitionRegistry registry) {
        for (String bean : beans.getBeanNamesForType(ReplicatedState.class, true, false)) {
            add(machines, configuredName(bean).or(() -> declaredName(bean)).orElse(bean), bean);
        }
        for (String bean : beans.getBeanNamesForType(Schema.class, true, false)) {
            declaredName(bean).ifPresent(group -> add(schemas, group, bean));
        }
        for (String bean : beans.getBeanNamesForType(Partitions.StateMachineFactory.class, true, false)) {
            add(factories, declaredName(bean).orElse(bean), bean);
        }
        List<String> partitioned = Stream.concat(factories.keySet().stream(), partitionNamesOfClient())
                .distinct()
                .toList();
        partitioned.forEach(this::definePartitions);
        Stream.concat(machines.keySet().stream(), schemas.keySet().stream())
                .distinct()
                .filter(group -> !partitioned.contains(group))
                .forEach(this::defineHandles);
        if (mode != Mode.CLIENT) {
            beans.registerBeanDefinition(
                    "consensoNode",
                    owned(
                            ResolvableType.forClass(Node.class),
                            () -> groupsFor("consensoNode").node()));
        }
    }

    private Optional<RootBeanDefinition> definition(String bean) {
        return beans.containsBeanDefinition(bean)
                ? Optional.of((RootBeanDefinition) beans.getMergedBeanDefinition(bean))
                : Optional.empty();
    }

    private Optional<String> configuredName(String bean) {
        return Optional.ofNullable(NAME_PROPERTIES.get(bean))
                .flatMap(property -> Optional.ofNullable(
                        Binder.get(environment).bind(property, String.class).orElse(null)))
                .map(String::strip)
                .filter(name -> !name.isEmpty());
    }

    private Optional<String> declaredName(String bean) {
        return definition(bean)
                .map(RootBeanDefinition::getResolvedFactoryMethod)
                .map(method -> AnnotatedElementUtils.findMergedAnnotation(method, ReplicatedGroup.class))
                .or(() -> Optional.ofNullable(beans.findAnnotationOnBean(bean, ReplicatedGroup.class, false)))
                .map(ReplicatedGroup::value);
    }

    private void add(Map<String, String> found, String group, String bean) {
        String other = found.put(group, bean);
        if (other != null) {
            throw new StartFailure(
                    "The beans '" + other + "' and '" + bean + "' both belong to the group '" + group + "'.",
                    collisionRemedy(NAME_PROPERTIES.containsKey(bean) ? bean : other));
        } else if (group.isBlank() || group.length() > NAME_LENGTH_MAX || group.contains("${")) {
            throw new StartFailure(
                    "The group of the bean '" + bean + "' has the name " + ForeignText.quoted(group) + ".",
                    "Give it a name of 1 to " + NAME_LENGTH_MAX + " characters, and no placeholder, with "
                            + NAME_PROPERTIES.getOrDefault(bean, "@ReplicatedGroup") + ".");
        } else if (!definition(bean).map(RootBeanDefinition::isSingleton).orElse(true)) {
            throw new StartFailure(
                    "The bean '" + bean + "' belongs to a group, but is no singleton.", "Remove its scope.");
        }
    }

    private static String collisionRemedy(String bean) {
        String property = NAME_PROPERTIES.get(bean);
        return "Give one of them another name with @ReplicatedGroup."
                + (property == null
                        ? ""
                        : " If the group of the starter has never run under this name, you can rename it instead: set "
                                + property + " on all members and clients.");
    }

    private Stream<String> partitionNamesOfClient() {
        return PropertyText.find(environment, PARTITION_NAMES).filter(_ -> mode == Mode.CLIENT).stream()
                .flatMap(List::stream)
                .map(String::strip)
                .filter(name -> !name.isEmpty());
    }

    private void definePartitions(String name) {
        String factory = factories.get(name);
        StartFailure.checking(
                factory == null ? PARTITION_NAMES : "the name or @ReplicatedGroup of the bean '" + factory + "'",
                () -> Partitions.builder(name));
        Stream.concat(machines.keySet().stream(), schemas.keySet().stream().filter(group -> !group.equals(name)))
                .filter(group -> PartitionSets.ownerOf(group).orElse(group).equals(name))
                .findFirst()
                .ifPresent(group -> {
                    throw new StartFailure(
                            "The bean '" + declaringBean(group).orElseThrow() + "' belongs to the group '" + group
                                    + "', but the partitions '" + name + "' need that name.",
                            "Rename one of them. The state machine of partitions is no bean, and their Schema has"
                                    + " @ReplicatedGroup(\"" + name + "\").");
                });
        String handle = "consenso." + name + ".partitions";
        ResolvableType type = ResolvableType.forClass(mode == Mode.CLIENT ? PartitionClient.class : Partitions.class);
        register(handle, name, owned(type, () -> start(name, groupsFor(handle)::startPartitions)));
        if (schemas.containsKey(name)) {
            defineTyped(
                    name,
                    handle,
                    TypedPartitions.class,
                    () -> LateHandle.typedPartitions(() -> handle(name, handle, PartitionCalls.class), schema(name)));
        }
    }

    private void defineHandles(String group) {
        if (mode != Mode.CLIENT && !machines.containsKey(group)) {
            throw new StartFailure(
                    "The group '" + group
                            + "' has a Schema, but no state machine, and this process is not a remote client.",
                    "Set consenso.client.addresses, or add a state machine with @ReplicatedGroup(\"" + group + "\").");
        }
        String calls = "consenso." + group + ".calls";
        RootBeanDefinition definition = owned(
                ResolvableType.forClass(mode == Mode.CLIENT ? Client.class : Replica.class),
                () -> start(group, groupsFor(calls)::start));
        // The members of a remote client need not have the groups of the starter, as long as nothing uses them.
        definition.setLazyInit(mode == Mode.CLIENT && !isOfApplication(group));
        register(calls, group, definition);
        String machineBean = machines.get(group);
        if (machineBean != null && NAME_PROPERTIES.containsKey(machineBean)) {
            beans.registerAlias(calls, machineBean + ".calls");
            if (schemas.containsKey(group)) {
                // A remote client works as long as it uses only the Schema.
                LOG.warn(
                        "The beans '{}' and '{}' both belong to the group '{}'. {}",
                        schemas.get(group),
                        machineBean,
                        group,
                        collisionRemedy(machineBean));
            }
        }
        defineTyped(
                group,
                calls,
                TypedGroup.class,
                () -> LateHandle.typed(
                        () -> handle(group, calls, GroupCalls.class), () -> otherMembers(group), () -> schema(group)));
        if (mode == Mode.TEST) {
            definition(machineBean(group)).ifPresent(machine -> defineCopies(group, machine));
        }
    }

    private <T> T start(String group, Function<String, T> starter) {
        CompletableFuture<T> handle = new CompletableFuture<>();
        starts.put(group, new Start(Thread.currentThread(), handle));
        try {
            handle.complete(starter.apply(group));
        } catch (RuntimeException | Error e) {
            handle.completeExceptionally(e);
            throw e;
        }
        handleAction.accept(handle.join());
        return handle.join();
    }

    /** Passes the handle of each group and of all partitions to the action at least once, also those that start later. */
    void forEachHandle(Consumer<Object> action) {
        handleAction = action;
        starts.values().stream()
                .map(Start::handle)
                .filter(handle -> handle.isDone() && !handle.isCompletedExceptionally())
                .forEach(handle -> action.accept(handle.join()));
    }

    /**
     * The threads of a replica run before its bean is complete. They must not wait for the lock of the bean factory, because
     * its holder may wait for a reply.
     */
    private <T> T handle(String group, String calls, Class<T> type) {
        Start start = starts.get(group);
        return start == null || start.thread().equals(Thread.currentThread())
                ? beans.getBean(calls, type)
                : type.cast(start.handle().join());
    }

    private Optional<ResolvableType[]> typeArguments(String group) {
        boolean hasSchema = schemas.containsKey(group);
        String bean = hasSchema ? Objects.requireNonNull(schemas.get(group)) : machineBean(group);
        Class<?> generic = hasSchema ? Schema.class : TypedStateMachine.class;
        return Stream.concat(
                        definition(bean).map(RootBeanDefinition::getResolvableType).stream(),
                        Stream.of(ResolvableType.forClass(beans.getType(bean, false))))
                .map(type -> type.as(generic))
                .filter(ResolvableType::hasGenerics)
                .map(ResolvableType::getGenerics)
                .findFirst();
    }

    private void defineTyped(String group, String calls, Class<?> generic, Supplier<?> supplier) {
        typeArguments(group).ifPresent(types -> {
            String typed = "consenso." + group + ".typed";
            beans.registerDependentBean(calls, typed);
            register(typed, group, owned(ResolvableType.forClassWithGenerics(generic, types), supplier));
        });
    }

    private List<Replica> otherMembers(String group) {
        return mode == Mode.TEST ? beans.getBean(InMemoryCluster.class).otherReplicas(group) : List.of();
    }

    private void register(String bean, String group, RootBeanDefinition definition) {
        definition.addQualifier(new AutowireCandidateQualifier(Qualifier.class, group));
        definition.setDefaultCandidate(isOfApplication(group));
        beans.registerBeanDefinition(bean, definition);
    }

    /** Returns an eager definition of an object that {@link Groups} closes. */
    private static RootBeanDefinition owned(ResolvableType type, Supplier<?> supplier) {
        RootBeanDefinition definition = new RootBeanDefinition(type.toClass());
        definition.setTargetType(type);
        definition.setInstanceSupplier(supplier);
        definition.setDestroyMethodName("");
        definition.setLazyInit(false);
        return definition;
    }

    private Groups groupsFor(String bean) {
        beans.registerDependentBean(GROUPS, bean);
        return beans.getBean(GROUPS, Groups.class);
    }

    private void defineCopies(String group, RootBeanDefinition machine) {
        for (PeerId member : beans.getBean(InMemoryCluster.class).others()) {
            RootBeanDefinition copy = machine.cloneBeanDefinition();
            copy.setAutowireCandidate(false);
            copy.setPrimary(false);
            beans.registerBeanDefinition(copyBean(group, member), copy);
        }
    }

    private static String copyBean(String group, PeerId member) {
        return "consenso." + group + ".machine." + member;
    }

    private String machineBean(String group) {
        return Objects.requireNonNull(machines.get(group));
    }

    private Schema<?, ?, ?, ?> schema(String group) {
        String bean = schemas.get(group);
        return bean != null
                ? beans.getBean(bean, Schema.class)
                : ((TypedStateMachine<?, ?, ?, ?>) machine(group)).schema();
    }

    /** Returns the state machine of a group. */
    ReplicatedState machine(String group) {
        ReplicatedState machine = instance(machineBean(group));
        if (machine instanceof ForwardingState wrapper) {
            machines.keySet().stream()
                    .filter(other -> !other.equals(group))
                    .forEach(other -> requireNotWrapped(other, wrapper, machineBean(group)));
        }
        return machine;
    }

    /** Two replicas would apply their logs to one object. A bean that does not exist yet is not wrapped. */
    @SuppressWarnings("ReferenceEquality")
    private void requireNotWrapped(String group, ForwardingState wrapper, String wrapperBean) {
        String bean = machineBean(group);
        Object created = beans.isCurrentlyInCreation(bean) ? null : beans.getSingleton(bean);
        if (created == null) {
            return;
        }
        Object machine = withoutProxy(created);
        if (wrapper.feature(machine.getClass()).orElse(null) == machine) {
            throw new StartFailure(
                    "The bean '" + wrapperBean + "' wraps the state machine of the group '" + group
                            + "', so two groups would change one state.",
                    "Make only the wrapper a bean, with @ReplicatedGroup(\"" + group
                            + "\"), and create the state machine in its @Bean method.");
        }
    }

    /** Returns the state machine of another member in a test. */
    @SuppressWarnings("ReferenceEquality") // two replicas must not share one object
    ReplicatedState copy(String group, PeerId member) {
        String bean = copyBean(group, member);
        if (!beans.containsBean(bean) || instance(bean) == machine(group)) {
            throw new StartFailure(
                    "Each member needs its own state machine, but the bean '" + machineBean(group)
                            + "' is always the same object.",
                    "Create the state machine in its @Bean method, or use @InMemoryConsenso(members = 1).");
        }
        return instance(bean);
    }

    Partitions.StateMachineFactory factory(String name) {
        return (Partitions.StateMachineFactory) created(Objects.requireNonNull(factories.get(name)));
    }

    /** Returns whether the object is the state machine of a group. Never waits for the creation of a bean. */
    @SuppressWarnings("ReferenceEquality")
    boolean isMachine(Object candidate) {
        return machines.values().stream()
                .filter(beans::containsSingleton)
                .flatMap(bean -> Stream.ofNullable(beans.getSingleton(bean)))
                .anyMatch(machine -> withoutProxy(machine) == withoutProxy(candidate));
    }

    private ReplicatedState instance(String bean) {
        return (ReplicatedState) withoutProxy(created(bean));
    }

    private Object created(String bean) {
        Object machine;
        try {
            // Waits if another thread creates the bean.
            machine = beans.getBean(bean);
        } catch (BeanCurrentlyInCreationException e) {
            throw bean.equals(e.getBeanName()) ? needsItsReplica(bean) : e;
        }
        if (beans.isCurrentlyInCreation(bean)) {
            throw needsItsReplica(bean);
        }
        beans.registerDependentBean(bean, GROUPS);
        return machine;
    }

    /** A proxy has none of the fields, and its final methods do not reach the target. */
    private static Object withoutProxy(Object bean) {
        Object target = AopProxyUtils.getSingletonTarget(bean);
        return target == null ? bean : withoutProxy(target);
    }

    private StartFailure needsItsReplica(String bean) {
        if (factories.containsValue(bean)) {
            return new StartFailure(
                    "The factory '" + bean + "' needs its own partitions to be created, but they need the factory.",
                    "Inject the TypedPartitions, a @Lazy PartitionCalls or an ObjectProvider, and use it only after the start.");
        }
        return new StartFailure(
                "The state machine '" + bean
                        + "' needs its own replica to be created, but the replica needs the state machine.",
                "Inject the TypedGroup, a @Lazy GroupCalls or an ObjectProvider, and use it only after the bean is created.");
    }
}
