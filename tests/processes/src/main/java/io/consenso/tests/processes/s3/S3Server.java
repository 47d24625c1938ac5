// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.s3;

import io.consenso.Bytes;
import io.consenso.examples.LocalCluster;
import io.consenso.examples.LocalProcess;
import io.consenso.s3.S3ArchiveProvider;
import io.consenso.spi.ArchiveStore;
import io.consenso.tests.processes.cluster.ProcessCluster;
import java.io.File;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** SeaweedFS on free ports of the loopback interface, with one bucket. */
public final class S3Server extends ProcessCluster<LocalProcess> {
    public static final String BUCKET = "archives";
    public static final String WRITER = "test-writer";

    /** The access key of a user who may only read. */
    public static final String READER = "test-reader";

    public static final String SECRET = "test-secret";

    private static final Map<String, String> PROPERTIES =
            Map.of("aws.accessKeyId", WRITER, "aws.secretAccessKey", SECRET, "aws.disableEc2Metadata", "true");

    private static final String IDENTITIES = """
            {"identities": [
              {"name": "writer", "credentials": [{"accessKey": "%s", "secretKey": "%s"}], "actions": ["Read", "List", "Write"]},
              {"name": "reader", "credentials": [{"accessKey": "%s", "secretKey": "%s"}], "actions": ["Read", "List"]}
            ]}
            """.formatted(WRITER, SECRET, READER, SECRET);

    private final LocalProcess weed;
    private final Thread killAtExit;
    private String lastProblem = "";

    /** Creates a server that is not started yet, and that keeps its files in this directory. */
    public S3Server(Path directory) {
        super(directory.toAbsolutePath(), Duration.ofMinutes(2), Duration.ofMillis(200));
        weed = add(new LocalProcess("weed", command(), log("weed")));
        killAtExit = new Thread(new LocalCluster<>(processes())::close);
        Runtime.getRuntime().addShutdownHook(killAtExit);
    }

    public static boolean isInstalled() {
        return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
                .anyMatch(directory -> new File(directory, "weed").canExecute());
    }

    /** Returns the options that give another JVM the credentials, and keep it from asking for the metadata of EC2. */
    public static List<String> javaOptions() {
        return PROPERTIES.entrySet().stream().map(property -> "-D" + property).toList();
    }

    /** Returns variables with the effect of {@link #javaOptions}. */
    public static Map<String, String> environment() {
        return Map.of(
                "AWS_ACCESS_KEY_ID",
                WRITER,
                "AWS_SECRET_ACCESS_KEY",
                SECRET,
                "AWS_SESSION_TOKEN",
                "",
                "AWS_EC2_METADATA_DISABLED",
                "true");
    }

    public String location(String prefix) {
        return "s3://" + BUCKET + "/" + prefix + "?endpoint=http://" + address("s3") + "&region=us-east-1";
    }

    /** Returns the process, so that a test can pause it. */
    public LocalProcess weed() {
        return weed;
    }

    /** Starts the server, and waits until it stores objects. Gives this JVM the credentials for the rest of its life. */
    @Override
    public void start() throws IOException, InterruptedException {
        if (!isInstalled()) {
            throw new IOException(
                    "needs weed of SeaweedFS on the path; lab/src/main/sh/install-programs weed puts it into lab/target/tools/bin");
        }
        PROPERTIES.forEach(System::setProperty);
        Files.createDirectories(path("weed"));
        Files.writeString(path("identities.json"), IDENTITIES);
        weed.start(Map.of("WEED_MASTER_VOLUME_GROWTH_COPY_1", "1"));
        try (ArchiveStore store = new S3ArchiveProvider().open(location("") + "&timeout=10s")) {
            await("SeaweedFS", () -> isReady(store));
        }
    }

    private List<String> command() {
        List<String> command = new ArrayList<>(List.of(
                "weed",
                "-logtostderr=true",
                "server",
                "-dir=" + path("weed"),
                "-ip=" + LOOPBACK,
                "-ip.bind=" + LOOPBACK,
                "-master.telemetry=false",
                "-master.peers=none",
                "-master.volumeSizeLimitMB=1024",
                "-volume.max=32",
                "-volume.minFreeSpace=200MiB",
                "-volume.preStopSeconds=0",
                "-s3",
                "-s3.config=" + path("identities.json"),
                "-s3.port.iceberg=0"));
        for (String part : List.of("master", "volume", "filer", "s3")) {
            command.add("-" + part + ".port=" + port(part));
            command.add("-" + part + ".port.grpc=" + port(part + "-grpc"));
        }
        return command;
    }

    private boolean isReady(ArchiveStore store) {
        requireRunning();
        try {
            createBucket();
            store.put("probe", Bytes.wrap(new byte[4096]));
            store.delete("probe");
            return true;
        } catch (IOException e) {
            lastProblem = e.toString();
            return false;
        }
    }

    /** A bucket is a directory of the filer. */
    private void createBucket() throws IOException {
        URI uri = URI.create("http://" + address("filer") + "/buckets/" + BUCKET + "/");
        HttpURLConnection request = (HttpURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
        try {
            request.setRequestMethod("POST");
            request.setReadTimeout(10_000);
            request.getResponseCode();
        } finally {
            request.disconnect();
        }
    }

    @Override
    protected String describe() {
        return ": " + lastProblem + "; see " + weed.log();
    }

    @Override
    public void close() throws IOException {
        super.close();
        Runtime.getRuntime().removeShutdownHook(killAtExit);
        // SeaweedFS also listens on sockets in this directory, which it names by their ports.
        for (String part : List.of("filer", "s3", "master-grpc", "volume-grpc", "filer-grpc", "s3-grpc")) {
            Files.deleteIfExists(Path.of("/tmp", "seaweedfs-" + part + "-" + port(part) + ".sock"));
        }
    }
}
