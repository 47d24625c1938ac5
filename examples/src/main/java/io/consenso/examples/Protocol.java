// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples;

import io.consenso.Words;
import io.consenso.engine.EngineFactory;
import io.consenso.paxos.Paxos;
import io.consenso.paxos.PaxosOptions;
import io.consenso.raft.Raft;
import io.consenso.raft.RaftOptions;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** The consensus protocols, with their names on the command line. */
public enum Protocol {
    RAFT {
        @Override
        public EngineFactory<?> engine(Duration electionTimeout) {
            return Raft.engine(
                    RaftOptions.builder().electionTimeout(electionTimeout).build());
        }
    },
    PAXOS {
        @Override
        public EngineFactory<?> engine(Duration electionTimeout) {
            return Paxos.engine(
                    PaxosOptions.builder().electionTimeout(electionTimeout).build());
        }
    };

    /** The name for all protocols together. */
    public static final String BOTH = "both";

    /** The default election timeout. */
    public static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(1);

    /** Returns an engine of this protocol with this election timeout. */
    public abstract EngineFactory<?> engine(Duration electionTimeout);

    /** Returns the name of the engine in lower case. */
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns the protocol with this name. Throws {@link IllegalArgumentException}, which lists the valid names. */
    public static Protocol named(String name) {
        return valueOf(Words.keyword("--engine", name, words().toList()).toUpperCase(Locale.ROOT));
    }

    /**
     * Returns the protocols of a list separated by commas, or all for {@link #BOTH}. Throws the same exception as
     * {@link #named}.
     */
    public static List<Protocol> allNamed(String names) {
        List<String> choices = Stream.concat(words(), Stream.of(BOTH)).toList();
        List<String> items = Words.list(names);
        return (items.isEmpty() ? List.of(names) : items)
                .stream()
                        .map(name -> Words.keyword("--engine", name, choices))
                        .flatMap(word -> word.equals(BOTH) ? Arrays.stream(values()) : Stream.of(named(word)))
                        .distinct()
                        .toList();
    }

    private static Stream<String> words() {
        return Arrays.stream(values()).map(Protocol::word);
    }
}
