// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Runs each state machine of a Spring Boot application as a replicated group; see {@link
 * io.consenso.spring.boot.ReplicatedGroup}.
 *
 * <p>The manual lists the beans and properties. These are the rules for rarer cases.
 *
 * <h2>Beans</h2>
 *
 * <ul>
 *   <li>To wrap a state machine, make only the wrapper a bean, and keep the name of the group with
 *       {@code @ReplicatedGroup}. For a {@code TypedGroup}, add a {@code Schema} bean with the same annotation.
 *   <li>In a hierarchy of contexts, only one may have the starter's auto-configuration and the state machines. Its
 *       children can inject the beans.
 *   <li>To add a group in an auto-configuration, use {@code @Bean(defaultCandidate = false)}. Then only a qualifier
 *       selects its beans.
 * </ul>
 *
 * <h2>Settings</h2>
 *
 * <p>A setting that is ignored, or read in another way than it was probably meant, is refused only by a new group. A
 * group is new if the data directory has never been opened, and no other member accepts a connection. The local replica
 * is new at each start. Remote clients, {@code @InMemoryConsenso} and {@code local: true} only log a warning, but the
 * local replica always refuses a misspelt name. The rules below say what a new group refuses.
 *
 * <p>A member or remote client without TLS always refuses an ignored setting that asks for TLS, such as {@code
 * CONSENSO_SSL_ENABLED=true}, {@code CONSENSO_SECRET} or {@code CONSENSO_TLS}.
 *
 * <p>The local replica refuses to start on a cloud platform that Boot detects, such as Kubernetes, and with the profile
 * {@code prod} or {@code production}. It also refuses if a setting seems to describe members, such as {@code
 * app.consenso.members} or {@code CONSENSO_PEERS}. The property {@code consenso.local} overrides these rules.
 *
 * <p>A time without a unit is in milliseconds. It must be 0 or at least 100; for {@code election-timeout} 50, for
 * {@code autopilot.interval} 10, for {@code session-ttl} and {@code replica.snapshot-interval} 1000, for
 * {@code drain-timeout} and {@code move-from-silent-node-after} 10000, and for {@code replica.feed-retention} 60000. The
 * last five also refuse a number above 10000 that is round only as seconds, such as 86400. Any other time without a
 * unit causes a warning. A size without a unit is in bytes, and must be 0 or at least 4096; for
 * {@code replica.command-bytes-max} 128.
 *
 * <p>You may have variables and prefixes of your own. They are accepted if a placeholder such as {@code
 * ${CONSENSO_DATA_DIR}} uses them, or if the key that they resemble has their value. Names such as {@code
 * CONSENSO_CLIENT_ID} and {@code consensus.request-timeout} only cause a warning. The variables of the {@code consenso}
 * command, and those that Kubernetes sets for a service, cause none.
 *
 * <p>If the line after a list of members in a properties file looks like a member, the start fails, or only logs a
 * warning if the list looks complete. The start also fails if one source has both a value and numbered items for the
 * list.
 *
 * <h2>SSL bundles</h2>
 *
 * <ul>
 *   <li>With {@code reload-on-update}, new connections use changed files after Boot's quiet period, 10 s by default.
 *   <li>In a bundle under {@code spring.ssl.bundle.jks}, {@code key.alias} selects one of several keys, and {@code
 *       key.password} opens it.
 *   <li>If the members have {@code tls.anonymous-clients: true}, the bundle of a client needs only a truststore.
 *   <li>The {@code options} and the {@code protocol} of a bundle do not apply, because connections always use TLS 1.3.
 * </ul>
 *
 * <h2>Shutdown</h2>
 *
 * <p>When the context closes, {@code Coordination} releases its locks and roles within 3 s. If a thread still holds or
 * awaits a lock of the {@code LockRegistry} after 3 s, all locks stay until the lease ends. Each of these waits gets at
 * most a third of {@code shutdown-timeout}.
 *
 * <p>If a context is stopped but not closed, as Boot does between tests, the replicas keep running.
 *
 * <h2>Health</h2>
 *
 * <p>The probes for liveness and readiness follow {@code ApplicationAvailability}; if you have your own bean of that
 * type, add {@code consenso} to their health groups. {@code management.health.consenso.enabled} turns the endpoint
 * {@code /actuator/health/consenso} on or off. By default, it follows {@code management.health.defaults.enabled},
 * but stays on if a health group names it.
 */
@NullMarked
package io.consenso.spring.boot;

import org.jspecify.annotations.NullMarked;
