// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.availability;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.consenso.ForeignText;
import io.consenso.Words;
import io.consenso.cli.Arguments;
import io.consenso.examples.LocalProcess;
import io.consenso.examples.SecurityFlags;
import io.consenso.tests.processes.cluster.Seed;
import io.consenso.transport.netty.NettyOptions;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullUnmarked;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Writes and reads beside a group of an example, measures its pauses, and checks its answers. */
@NullUnmarked // picocli fills the fields
@Command(
        name = "WriteLoad",
        description =
                "Writes and reads until its input ends, and then checks all answers. Exits with 1 after a failure.",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        footer = {
            "%nEach line of input gets one line that begins with ok or FAIL:",
            "  await          waits for a new write",
            "  begin NAME     begins an event",
            "  end            awaits a write; prints the event's longest time without one",
            "  since MILLIS   prints the time from this Unix time to the next write",
            "  members N      waits until N voters are ready and have all writes so far,",
            "                 or until the partitions are settled on N nodes",
            "  lost SECONDS   the majority is lost; any answer until 'recovered' is wrong",
            "  recovered      continues with the new history; the last writes may be",
            "                 missing, but none from before the last 'members'"
        })
public final class WriteLoad implements Callable<Integer> {
    private static final int FAILURE_LENGTH_MAX = 10_000;

    @Option(names = "--example", required = true, description = "kv or ledger.")
    private String example;

    @Option(names = "--partitions", description = "The number of partitions of kv; 0, the default, for one group.")
    private int partitions;

    @Option(names = "--at", required = true, description = "Addresses of nodes: host:port,host:port.")
    private String at;

    @Mixin
    private final SecurityFlags security = new SecurityFlags();

    @Option(names = "--clients", description = "How many clients; 3 by default.")
    private int clients = 3;

    @Option(names = "--pause-ms", description = "How long a client waits after each request; 20 by default.")
    private int pauseMillis = 20;

    @Option(names = "--timeout-seconds", description = "How long a line waits for the group; 90 by default.")
    private int timeoutSeconds = 90;

    @Option(names = "--seed", description = "Selects the requests; random by default.")
    private long seed = Seed.fresh();

    private boolean hasFailed;

    private WriteLoad() {}

    private interface Task {
        String run() throws IOException, InterruptedException;
    }

    /** Runs the command line. */
    public static void main(String[] args) {
        LocalProcess.exitWithParent();
        System.exit(Arguments.configure(new CommandLine(new WriteLoad()), TimeUnit.SECONDS)
                .setExecutionExceptionHandler((e, _, _) -> {
                    System.out.println("FAIL " + ForeignText.reason(e));
                    return 1;
                })
                .execute(args));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        try (RunningLoad load = new RunningLoad(settings());
                BufferedReader in = new BufferedReader(new InputStreamReader(System.in, UTF_8))) {
            Seed.use(seed);
            System.err.println("requests of --seed=" + seed);
            load.start();
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                String[] words = line.strip().split("\\s+", 2);
                answer(() -> run(load, words[0], words.length == 2 ? words[1] : ""));
            }
            answer(load::finish);
        }
        return hasFailed ? 1 : 0;
    }

    private RunningLoad.Settings settings() {
        if (clients < 1 || clients > 64 || pauseMillis < 0 || timeoutSeconds < 1) {
            throw new IllegalArgumentException("--clients is 1 to 64, --pause-ms from 0, and --timeout-seconds from 1");
        }
        String group = Words.keyword("--example", example, List.of("kv", "ledger"));
        NettyOptions.Builder network = security.apply(NettyOptions.client(at));
        boolean isKv = group.equals("kv");
        if (partitions < 0 || (partitions > 0 && !isKv)) {
            throw new IllegalArgumentException("--partitions is from 0, and only for kv");
        }
        return new RunningLoad.Settings(
                (isKv ? network.cluster(group) : network).build(),
                group,
                partitions,
                isKv ? new KvLists() : new LedgerLists(),
                clients,
                Duration.ofMillis(pauseMillis),
                Duration.ofSeconds(timeoutSeconds));
    }

    private static String run(RunningLoad load, String command, String argument)
            throws IOException, InterruptedException {
        return switch (command) {
            case "await" -> load.await();
            case "begin" -> load.begin(argument);
            case "end" -> load.end();
            case "since" -> load.since(Long.parseLong(argument));
            case "members" -> load.members(Long.parseLong(argument));
            case "lost" -> load.lost(Long.parseLong(argument));
            case "recovered" -> load.recovered();
            default -> throw new IllegalArgumentException("no command " + ForeignText.quoted(command) + "; see --help");
        };
    }

    private void answer(Task task) throws InterruptedException {
        try {
            System.out.println(("ok " + task.run()).strip());
        } catch (IOException | IllegalArgumentException | IllegalStateException e) {
            hasFailed = true;
            System.out.println("FAIL " + ForeignText.line(String.valueOf(e.getMessage()), FAILURE_LENGTH_MAX));
        }
    }
}
