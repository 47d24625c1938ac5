// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.autopilot;

import java.io.IOException;
import java.util.OptionalInt;

/**
 * Adds a kind of source to {@link WantedMembers#parse(String)}, which finds the providers with {@link
 * java.util.ServiceLoader}. Only the author of such a source needs this type.
 */
public interface WantedMembersProvider {
    /** Returns the word before the colon, such as {@code dns}: letters, digits and hyphens, beginning with a letter. */
    String scheme();

    /**
     * Returns the source, without reading it yet.
     *
     * @param name the text after the colon, without white space around it
     * @param port the port on which the members listen, if the caller has given one
     * @throws IllegalArgumentException if the name is invalid, or the source needs a port and has none
     * @throws IOException if the source cannot be used in this process
     */
    WantedMembers open(String name, OptionalInt port) throws IOException;
}
