// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.autopilot;

import io.consenso.PeerId;
import io.consenso.internal.advice.FixedList;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;

/**
 * Says which members a group should have. It must name the intended members, not those that happen to run: the {@link
 * Autopilot} removes each member that is missing here.
 */
@FunctionalInterface
public interface WantedMembers {
    /**
     * Returns the id and the address of each wanted member. Called about twice per second, by one thread at a time. It may
     * block. While it throws or returns no member, the autopilot changes nothing. The autopilots of a node that have this
     * source and the same interval share its results.
     *
     * <p>A member whose address ends with {@linkplain io.consenso.Addresses#asStandby /standby} is a stand-by. It gets the
     * whole log and serves requests, but never votes or leads.
     */
    Map<PeerId, String> read() throws IOException;

    /**
     * Returns the source that a setting names. Does not read it yet.
     *
     * <ul>
     *   <li>{@code a=one:7000, b=two:7000}: this {@linkplain #of list}.
     *   <li>{@code file:PATH}: the list in a {@linkplain #file file}.
     *   <li>{@code dns:NAME}: the SRV records of a name. Needs {@code consensus-transport-netty}.
     *   <li>{@code statefulset:NAME:PORT}: the pods of a StatefulSet. Needs {@code consensus-kubernetes}.
     *   <li>The scheme of another {@link WantedMembersProvider}.
     * </ul>
     *
     * <p>If the result is {@link AutoCloseable}, as that of a StatefulSet is, close it after the autopilot.
     *
     * @throws IllegalArgumentException if the text is none of these, or its provider is missing
     * @throws IOException if the source cannot be used in this process, such as a StatefulSet outside a pod
     */
    static WantedMembers parse(String source) throws IOException {
        return MemberSources.parse(source, OptionalInt.empty());
    }

    /**
     * Does the same as {@link #parse(String)}, but also accepts {@code statefulset:NAME}.
     *
     * @param port the port of the members if the source names none; usually that of this process
     */
    static WantedMembers parse(String source, int port) throws IOException {
        return MemberSources.parse(source, OptionalInt.of(port));
    }

    /**
     * Returns the members in a text such as {@code a=one:7000, b=two:7000, d=four:7000/standby}.
     *
     * @throws IllegalArgumentException if the text is no such list, if it has only stand-bys, or if it breaks off at a
     *     comment that names a member
     */
    static WantedMembers of(String list) {
        Map<PeerId, String> members = new MembersText().parse(list);
        return (WantedMembers & FixedList) () -> members;
    }

    /**
     * Returns the members in a file, which may change. It has an {@code id=host:port} on each line, or several with commas
     * between them. A {@code #} begins a comment. Replace the file by renaming another one.
     */
    static WantedMembers file(Path path) {
        Objects.requireNonNull(path);
        MembersText text = new MembersText();
        return () -> text.read(path);
    }
}
