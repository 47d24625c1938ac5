// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.service;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.consenso.lab.Printout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A primary of PostgreSQL and two standbys, one of which must flush each commit. pgbench makes the requests. */
final class PostgresContender implements Contender {
    private static final Pattern RATE = Pattern.compile("tps = ([0-9.]+)");
    private static final String SETTINGS = """
            listen_addresses = '127.0.0.1'
            unix_socket_directories = ''
            max_connections = 300
            shared_buffers = BUFFERS
            checkpoint_timeout = 1h
            max_wal_size = 4GB
            """;

    /** The lower id is updated first, so that two transfers cannot deadlock. */
    private static final String TABLE = """
            create table NAME (id int primary key, owner text, email text, city text, balance bigint, version bigint,
              note text) with (fillfactor = 90);
            insert into NAME select i, left(md5(i::text), 14), left(md5(i::text), 14) || '@example.com', 'city' || i % 200,
              1000000 + i % 100000, 1, left(repeat(md5((-i)::text), 3), 80) from generate_series(1, ROWS) i;
            create function move_NAME(a int, b int) returns void language plpgsql as $$ begin
              update NAME set balance = balance + 7 * sign(a - b), version = version + 1 where id = least(a, b);
              update NAME set balance = balance - 7 * sign(a - b), version = version + 1 where id = greatest(a, b);
            end $$;
            """;

    private static final String PAYMENTS = """
            create index on indexed (balance);
            create table keys (key uuid primary key, at timestamptz default now());
            create table events (id bigserial primary key, a int, b int, amount bigint);
            create function pay(k uuid, a int, b int) returns void language plpgsql as $$ begin
              insert into keys values (k) on conflict do nothing;
              if found then
                insert into events (a, b, amount) values (a, b, 7);
                perform move_indexed(a, b);
              end if;
            end $$;
            """;

    private final Setup setup;
    private final Path directory;
    private final Path programs;
    private final List<Integer> ports = Setup.freePorts();
    private final Queue<String> started = new ConcurrentLinkedQueue<>();
    private final Map<Mix, Integer> connections = new EnumMap<>(Mix.class);

    PostgresContender(Setup setup, Path directory) throws IOException {
        this.setup = setup;
        this.directory = directory;
        Path versions = Path.of("/usr/lib/postgresql");
        try (Stream<Path> found = Files.isDirectory(versions) ? Files.list(versions) : Stream.empty()) {
            programs = found.map(version -> version.resolve("bin"))
                    .filter(bin -> Files.exists(bin.resolve("initdb")))
                    .max(Comparator.naturalOrder())
                    .orElseThrow(() -> new IOException("needs PostgreSQL; on Debian: sudo apt-get install postgresql"));
        }
    }

    @Override
    public void prepare(List<Mix> mixes) throws Exception {
        Files.createDirectories(directory);
        if (isRoot()) {
            var users = directory.getFileSystem().getUserPrincipalLookupService();
            Files.setOwner(directory, users.lookupPrincipalByName("postgres"));
        }
        call("initdb", "-A", "trust", "-D", "0");
        Files.writeString(
                directory.resolve("0/postgresql.conf"),
                SETTINGS.replace("BUFFERS", (setup.memoryBytes() >> 20) + "MB"),
                StandardOpenOption.APPEND);
        start(0);
        for (boolean isIndexed : mixes.stream().map(Mix::isPayments).distinct().toList()) {
            String table = TABLE.replace("NAME", isIndexed ? "indexed" : "plain");
            sql(table.replace("ROWS", String.valueOf(setup.rows())) + (isIndexed ? PAYMENTS : ""));
        }
        sql("vacuum analyze");
        for (int standby = 1; standby <= 2; standby++) {
            call("pg_basebackup", "-D", String.valueOf(standby), "-R", "-c", "fast");
            start(standby);
        }
        sql("alter system set synchronous_standby_names = 'ANY 1 (*)'");
        sql("select pg_reload_conf()");
        for (Mix mix : mixes) {
            chooseConnections(mix, Math.max(1, setup.warmUpSeconds() / 60));
        }
        Printout.print(
                "%s, with these connections: %s", call("postgres", "--version").strip(), connections);
    }

    /** Also warms up. The first run of a mix writes whole pages to the log, and does not count. */
    private void chooseConnections(Mix mix, int seconds) throws Exception {
        double _ = bench(mix, setup.threads(), 2 * seconds);
        double best = 0;
        for (int count = setup.threads(); count >= Math.max(1, setup.threads() / 16); count /= 2) {
            double rate = bench(mix, count, seconds);
            if (rate > best) {
                best = rate;
                connections.put(mix, count);
            }
        }
    }

    private void start(int node) throws IOException {
        started.add(String.valueOf(node));
        call("pg_ctl", "-w", "-D", String.valueOf(node), "-l", node + ".log", "-o", "-p " + ports.get(node), "start");
    }

    @Override
    public boolean supports(Mix mix) {
        return mix != Mix.SNAPSHOT_ZIPFIAN && !mix.startsJvms();
    }

    @Override
    public Turn run(Mix mix, double seconds) throws Exception {
        Setup.fillPageCache(directory, name -> name.contains("/base/"));
        int clients = connections.getOrDefault(mix, setup.threads());
        double _ = bench(mix, clients, 1);
        double rate = bench(mix, clients, (int) Math.ceil(seconds));
        Setup.awaitQuietMachine();
        return new Turn(rate, Double.NaN, Double.NaN, Double.NaN, Double.NaN);
    }

    private double bench(Mix mix, int clients, int seconds) throws Exception {
        String key = mix.isUniform()
                ? "random(1, ROWS)"
                : "1 + permute(random_zipfian(1, ROWS, " + Mix.ZIPF_EXPONENT + ") - 1, ROWS, 1)";
        String request = mix.isPayments()
                ? "\\set b KEY\nselect pay(gen_random_uuid(), :a, :b);"
                : mix.readPercent == 0
                        ? "\\set b KEY\nselect move_plain(:a, :b);"
                        : """
                        \\if random(0, 99) < PERCENT
                        select * from plain where id = :a;
                        \\else
                        update plain set note = left(repeat(md5(version::text), 3), 80), version = version + 1 where id = :a;
                        \\endif""".replace("PERCENT", String.valueOf(mix.readPercent));
        String script = ("\\set a KEY\n" + request + "\n").replace("KEY", key);
        Files.writeString(directory.resolve("request"), script.replace("ROWS", String.valueOf(setup.rows())));
        String output = setup.disk()
                .during(
                        mix.isSlow(),
                        () -> call(
                                "pgbench",
                                "-n",
                                "-M",
                                "prepared",
                                "-c" + clients,
                                "-j" + Math.min(2, clients),
                                "-T" + seconds,
                                "-frequest"));
        Matcher rate = RATE.matcher(output);
        if (!rate.find()) {
            throw new IOException("pgbench reports no rate: " + output);
        }
        return Double.parseDouble(rate.group(1));
    }

    private void sql(String statements) throws IOException {
        call("psql", "-v", "ON_ERROR_STOP=1", "-c", statements);
    }

    private static boolean isRoot() {
        return System.getProperty("user.name").equals("root");
    }

    /** Runs a program of PostgreSQL, which refuses to run as root, and returns its output. */
    private String call(String program, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(isRoot() ? List.of("runuser", "-u", "postgres", "--") : List.of());
        command.add(programs.resolve(program).toString());
        command.addAll(List.of(arguments));
        ProcessBuilder builder =
                new ProcessBuilder(command).directory(directory.toFile()).redirectErrorStream(true);
        // The variables of the user could name another server.
        builder.environment().keySet().removeIf(name -> name.startsWith("PG"));
        builder.environment()
                .putAll(Map.of("PGHOST", "127.0.0.1", "PGPORT", ports.getFirst().toString(), "PGDATABASE", "postgres"));
        Process process = setup.disk().attach(builder).start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        if (process.onExit().join().exitValue() != 0) {
            throw new IOException(program + " has failed: " + output);
        }
        return output;
    }

    @Override
    public void close() {
        for (String node; (node = started.poll()) != null; ) {
            try {
                call("pg_ctl", "-D", node, "-m", "immediate", "stop");
            } catch (IOException e) {
                Printout.print("%s", e);
            }
        }
    }
}
