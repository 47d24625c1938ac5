// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.kubernetes;

import io.consenso.Addresses;
import io.consenso.ForeignText;
import io.consenso.PeerId;
import io.consenso.autopilot.WantedMembers;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads from the Kubernetes API which pods a StatefulSet should have. Pod {@code i} has the id {@code NAME-i} and the
 * address {@code NAME-i.NAME.NAMESPACE.svc:PORT}. So the headless service needs the name of the StatefulSet, and the
 * ordinals must start at 0. The service account needs the verb {@code get} on {@code statefulsets/scale}.
 *
 * <p>Thread-safe. It keeps a connection to the API server for each of its two kinds of requests.
 */
public final class StatefulSetMembers implements WantedMembers, AutoCloseable {
    static final Path SERVICE_ACCOUNT = Path.of("/var/run/secrets/kubernetes.io/serviceaccount");
    static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Duration POD_TIMEOUT = Duration.ofSeconds(1);
    private static final int REPLICAS_MAX = 100;
    private static final Pattern LABEL = Pattern.compile("[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?");

    /** The spec of a Scale has only this field, and omits it if it is 0. The status counts the pods that exist. */
    private static final Pattern SPEC =
            Pattern.compile("\"spec\"\\s*:\\s*\\{\\s*(?:\"replicas\"\\s*:\\s*(\\d{1,10})\\s*)?}");

    private final String name;
    private final String namespace;
    private final int port;
    private final ApiClient api;
    private final Pattern podName;
    private final PodAddresses pods;

    StatefulSetMembers(
            String name,
            int port,
            InetSocketAddress server,
            Path serviceAccount,
            Duration timeout,
            Duration podTimeout,
            LongSupplier nanoClock)
            throws IOException {
        this.name = label("StatefulSet", name);
        if (port < 1 || port > 65_535) {
            throw new IllegalArgumentException("a port is 1 to 65535: " + port);
        }
        this.port = port;
        ServiceAccount account = new ServiceAccount(serviceAccount);
        namespace = label("namespace", account.namespace());
        Backoff backoff = new Backoff(nanoClock);
        api = new ApiClient(server, account, timeout, backoff);
        podName = Pattern.compile("(" + name + "-\\d{1,9})" + Pattern.quote(domain()));
        pods = new PodAddresses(new ApiClient(server, account, podTimeout, backoff), namespace, nanoClock);
    }

    /**
     * Returns the members of a StatefulSet in the namespace of this pod. Does not connect yet.
     *
     * @param port the port on which each member listens for the others
     * @throws IOException if this process does not run in a pod, or the pod has no service account
     * @throws IllegalArgumentException if the name or the port is invalid
     */
    public static StatefulSetMembers inPod(String name, int port) throws IOException {
        return inPod(name, port, System.getenv(), SERVICE_ACCOUNT);
    }

    static StatefulSetMembers inPod(String name, int port, Map<String, String> environment, Path serviceAccount)
            throws IOException {
        return at(name, port, apiServer(environment), serviceAccount);
    }

    static InetSocketAddress apiServer(Map<String, String> environment) throws IOException {
        String host = environment.getOrDefault("KUBERNETES_SERVICE_HOST", "");
        String serverPort = environment.getOrDefault("KUBERNETES_SERVICE_PORT", "");
        if (host.isBlank() || serverPort.isBlank()) {
            throw new IOException("the members of a StatefulSet can be read only in a pod:"
                    + " KUBERNETES_SERVICE_HOST and KUBERNETES_SERVICE_PORT are not both set");
        }
        return Addresses.parse(Addresses.withBrackets(host + ":" + serverPort));
    }

    /**
     * Does the same as {@link #inPod(String, int)} with this API server.
     *
     * @param serviceAccount a directory with the files {@code namespace}, {@code token} and {@code ca.crt}. The last
     *     two may change
     */
    public static StatefulSetMembers at(String name, int port, InetSocketAddress server, Path serviceAccount)
            throws IOException {
        return new StatefulSetMembers(name, port, server, serviceAccount, TIMEOUT, POD_TIMEOUT, System::nanoTime);
    }

    private static String label(String kind, String text) {
        if (!LABEL.matcher(text).matches()) {
            throw new IllegalArgumentException("the name of a " + kind
                    + " has 1 to 63 lower-case letters, digits and inner hyphens: " + ForeignText.quoted(text));
        }
        return text;
    }

    /**
     * Asks the API server. Fails if it is silent for 5 s, and if the StatefulSet is scaled to 0. After the status 429 or
     * 5xx, it fails without a request for as long as {@code Retry-After} says, but at most for 45 s.
     *
     * <p>Without that field, repeated failures cause pauses of up to 8 s.
     */
    @Override
    public Map<PeerId, String> read() throws IOException {
        Map<PeerId, String> members = new TreeMap<>();
        long replicas = replicas();
        for (int i = 0; i < replicas; i++) {
            String pod = name + "-" + i;
            members.put(PeerId.of(pod), Addresses.format(pod + domain(), port));
        }
        return members;
    }

    private String domain() {
        return "." + name + "." + namespace + ".svc";
    }

    /**
     * Asks the API server where a member is, for the resolver of a transport. The DNS of a cluster may give the former
     * address of a pod for 30 s. The service account needs the verb {@code get} on the pods. It asks at most twice per
     * second for each pod. Remote clients still use DNS.
     *
     * <pre>{@code
     * StatefulSetMembers pods = StatefulSetMembers.inPod("counter", 7000);
     * NettyOptions options = NettyOptions.builder(self, peers)
     *         .resolver(address -> {
     *             Optional<InetSocketAddress> pod = pods.locate(address);
     *             return pod.isPresent() ? List.of(pod.get()) : Resolver.SYSTEM.resolve(address);
     *         })
     *         .build();
     * }</pre>
     *
     * @return empty if the address is not that of a member, the pod has no IP address, or the server has failed or was
     *     silent for 1 s within the last 5 s. Use DNS then
     */
    public Optional<InetSocketAddress> locate(InetSocketAddress member) {
        Matcher pod = podName.matcher(member.getHostString());
        return pod.matches()
                ? pods.of(pod.group(1)).map(ip -> new InetSocketAddress(ip, member.getPort()))
                : Optional.empty();
    }

    private long replicas() throws IOException {
        Response response = api.get("/apis/apps/v1/namespaces/" + namespace + "/statefulsets/" + name + "/scale");
        if (response.status() != 200) {
            throw new IOException(refusal(response));
        }
        Matcher spec = SPEC.matcher(response.body());
        if (!spec.find()) {
            throw new IOException("the answer for " + this + " has no scale: " + ForeignText.quoted(response.body()));
        }
        long replicas = spec.group(1) == null ? 0 : Long.parseLong(spec.group(1));
        if (replicas < 1 || replicas > REPLICAS_MAX) {
            throw new IOException(this + " is scaled to " + replicas + ", but a group has 1 to " + REPLICAS_MAX
                    + " members; it keeps those that it has");
        }
        return replicas;
    }

    private String refusal(Response response) {
        return switch (response.status()) {
            case 401 -> "the Kubernetes API does not accept the token of the service account (401)";
            case 403 ->
                "the service account may not read " + this
                        + " (403); bind it to a Role with the verb get on statefulsets/scale in the API group apps";
            case 404 -> this + " does not exist (404)";
            case 429 -> "the Kubernetes API is overloaded (429), so " + this + " is read again after a pause";
            default ->
                "the Kubernetes API answers " + response.status() + " for " + this + ": "
                        + ForeignText.quoted(response.body());
        };
    }

    /** Closes the connections. A later request opens another one. */
    @Override
    public void close() {
        api.disconnect();
        pods.disconnect();
    }

    @Override
    public String toString() {
        return "the StatefulSet " + namespace + "/" + name;
    }
}
