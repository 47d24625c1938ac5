// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot;

import io.consenso.Addresses;
import io.consenso.ForeignText;
import io.consenso.PathText;
import io.consenso.autopilot.WantedMembers;
import io.consenso.kubernetes.StatefulSetMembers;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/**
 * Decides about a setting that can be run with, but is ignored or read in another way than it was probably meant. Only
 * a new group refuses it. A group that exists may have run with it, so its members and clients log a warning.
 */
final class DoubtfulSettings implements Consumer<StartFailure> {
    private static final Logger LOG = ForeignText.logger(DoubtfulSettings.class);

    /** Each data directory has this file from its first start on. */
    private static final String IDENTITY = "STORAGE";

    private static final int ASKED_MEMBERS_MAX = 9;
    private static final int CONNECT_MILLIS = 1_000;

    private final Environment environment;
    private final Mode mode;
    private @Nullable Boolean beginsGroup;

    DoubtfulSettings(Environment environment, Mode mode) {
        this.environment = environment;
        this.mode = mode;
    }

    /** Throws the failure, or logs it. */
    @Override
    public void accept(StartFailure failure) {
        if (beginsGroup == null) {
            beginsGroup = switch (mode) {
                case MEMBER -> !hasRun() && !isAnotherMemberListening();
                case LOCAL, TEST -> !mode.isInMemoryByChoice(environment);
                case CLIENT -> false;
            };
        }
        if (beginsGroup) {
            throw failure;
        }
        LOG.warn("Consenso starts with a setting that a new group would refuse. {}", failure.getMessage());
    }

    private boolean hasRun() {
        return text("consenso.data").filter(DoubtfulSettings::hasRun).isPresent();
    }

    static boolean hasRun(String data) {
        try {
            return Files.exists(PathText.parse(data).resolve(IDENTITY));
        } catch (IllegalArgumentException _) {
            return false;
        }
    }

    /** Tells a new disk from a new group, whose members would all refuse the setting before they open their ports. */
    private boolean isAnotherMemberListening() {
        Optional<String> source = list("consenso.members").or(() -> list("consenso.autopilot.members"));
        if (source.isEmpty()) {
            return false;
        }
        String self = text("consenso.id").orElse("");
        WantedMembers members = null;
        try {
            Optional<InetSocketAddress> own = text("consenso.autopilot.address").map(Addresses::parse);
            members = own.isPresent()
                    ? WantedMembers.parse(source.get(), own.get().getPort())
                    : WantedMembers.parse(source.get());
            return members.read().entrySet().stream()
                    .filter(member -> !member.getKey().value().equals(self))
                    .limit(ASKED_MEMBERS_MAX)
                    .anyMatch(member -> listens(Addresses.parse(Addresses.withoutRole(member.getValue()))));
        } catch (IOException | IllegalArgumentException _) {
            return false;
        } finally {
            if (members instanceof StatefulSetMembers pods) {
                pods.close();
            }
        }
    }

    private static boolean listens(InetSocketAddress member) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(member.getHostString(), member.getPort()), CONNECT_MILLIS);
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    private Optional<String> list(String property) {
        return PropertyText.find(environment, property).flatMap(items -> PropertyText.list(property, items));
    }

    private Optional<String> text(String property) {
        return PropertyText.text(
                property, Binder.get(environment).bind(property, String.class).orElse(null));
    }
}
