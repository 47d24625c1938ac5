// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.consenso.ForeignText;
import io.consenso.runtime.internal.remote.GroupDirectory;
import io.consenso.spi.Host;
import io.consenso.spi.Transport;
import java.util.Optional;

/** Recognizes names that no group can have. A node does not answer for such a name, so a call would wait in vain. */
final class GroupName {
    private static final int LENGTH_MAX = 128;

    private GroupName() {}

    /** Returns why no group has this name. */
    static Optional<String> fault(String name, Host host) {
        String none = "no group can have the name " + ForeignText.quoted(name) + ": ";
        if (name.startsWith(Transport.FROM_CLIENT) || name.startsWith(Transport.TO_CLIENT)) {
            return name.equals(GroupDirectory.NAME)
                    ? Optional.empty()
                    : Optional.of(none + "it is reserved for the frames of clients");
        }
        boolean isStorable = !name.isEmpty()
                && name.length() <= LENGTH_MAX
                && UTF_8.newEncoder().canEncode(name);
        // The storage of a simulation takes any name.
        return isStorable || !host.equals(Host.system())
                ? Optional.empty()
                : Optional.of(none + "it must have 1 to " + LENGTH_MAX + " characters, and be valid Unicode");
    }
}
