// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import io.consenso.ForeignText;
import io.consenso.cli.internal.PartitionName;
import io.consenso.cli.internal.Target;
import io.consenso.client.Admin;
import io.consenso.client.Client;
import io.consenso.transport.netty.NettyTransport;
import java.io.IOException;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullUnmarked;
import picocli.CommandLine.IModelTransformer;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** A command that prints the data of a group or of its partitions, from running nodes or from files. */
@NullUnmarked // picocli fills the fields
abstract class ReadingCommand extends RemoteCommand {
    /** Java puts this character in place of what it cannot decode. */
    private static final int REPLACEMENT = 0xFFFD;

    @Spec
    CommandSpec command;

    @Option(
            names = "--group",
            paramLabel = "NAME",
            description = "The name of the group or of the partitions, if there are several.")
    String group;

    /** Files need no address. */
    static final class OptionalAddress implements IModelTransformer {
        @Override
        public CommandSpec transform(CommandSpec command) {
            OptionSpec at = command.findOption("--at");
            return command.remove(at).addOption(at.toBuilder().required(false).build());
        }
    }

    /** Returns the exit code. */
    abstract int run() throws IOException, InterruptedException;

    abstract void readRunning(Map<String, Admin> groups) throws IOException, InterruptedException;

    @Override
    public final Integer call() throws IOException, InterruptedException {
        require(
                command.commandLine().getParseResult().expandedArgs().stream()
                        .allMatch(word -> word.indexOf(REPLACEMENT) < 0),
                "an argument has characters that this locale lacks; set LC_ALL=C.UTF-8");
        int exitCode = run();
        // Java does not tell a full disk from a closed pipe, after which a message would be noise.
        return isOutputClosed() ? Consenso.FAILED : exitCode;
    }

    static void require(boolean holds, String problem) {
        if (!holds) {
            throw new IllegalArgumentException(problem);
        }
    }

    final boolean isGiven(String... options) {
        return Stream.of(options).anyMatch(command.commandLine().getParseResult()::hasMatchedOption);
    }

    /** Returns whether there are either files or an address. Files take precedence over CONSENSO_AT. */
    final boolean hasOneSource(boolean hasFiles) {
        return hasFiles ? !isGiven("--at") : command.findOption("--at").getValue() != null;
    }

    final void connectAndRead() throws IOException, InterruptedException {
        try (NettyTransport transport = connect()) {
            group = group != null
                    ? group
                    : onlyName(Client.groups(transport, clientOptions()).join());
            try (Target target = Target.find(transport, group, clientOptions())) {
                Map<String, Admin> groups = new LinkedHashMap<>();
                target.partitions()
                        .ifPresentOrElse(
                                all -> IntStream.range(0, all.count())
                                        .forEach(i -> groups.put(all.group(i), all.admin(i))),
                                () -> groups.put(group, target.admin()));
                readRunning(groups);
            }
        }
    }

    /** Returns the named group, or the named partitions without their directory. */
    final List<String> select(List<String> groups, String place) {
        group = group != null ? group : onlyName(groups);
        if (groups.contains(group)) {
            return List.of(group);
        }
        List<String> parts = groups.stream()
                .flatMap(each -> PartitionName.parse(each).stream())
                .filter(part -> part.set().equals(group) && !part.isDirectory())
                .map(PartitionName::group)
                .toList();
        require(!parts.isEmpty(), place + " has no group " + ForeignText.quoted(group) + ", but " + groups);
        return parts;
    }

    /** Returns the choices for {@code --group}, with one name for each set of partitions. */
    static List<String> namesOf(Collection<String> groups) {
        return groups.stream()
                .map(each -> PartitionName.setOf(each).orElse(each))
                .distinct()
                .toList();
    }

    static String onlyName(Collection<String> groups) {
        List<String> names = namesOf(groups);
        require(names.size() == 1, "Missing required option: '--group=NAME'; the groups are " + names);
        return names.getFirst();
    }
}
