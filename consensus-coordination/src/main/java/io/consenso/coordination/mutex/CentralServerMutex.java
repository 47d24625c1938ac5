// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.mutex;

import io.consenso.Bytes;
import io.consenso.coordination.Member;

/**
 * Mutual exclusion with a central server: one member keeps a queue for each resource and grants it to the first request
 * (Coulouris et al., Distributed Systems, 5th edition, section 15.2). All members can acquire resources, including the
 * server.
 *
 * <p><b>Assumptions.</b> Processes fail by crashing and may restart at any time. A message between live processes
 * arrives within {@link CentralServerOptions#messageDelayMax} or is lost, and timers are not later than that. All
 * clocks run at the same speed. A crashed server restarts under the same name.
 *
 * <p><b>Guarantees.</b> A resource has at most one holder. Requests are granted in the order in which they reach the
 * server; after a restart of the server, in the order in which they reach it again. While the server is alive, each
 * request of a live process is answered: each earlier one takes at most {@link CentralServerOptions#holdMax} and two
 * message delays. A grant expires after {@code holdMax} on the holder's clock, which notifies the listeners. The server
 * grants the resource to the next request two message delays later.
 *
 * <p><b>Messages.</b> 3 for each entry: request, grant and release. An entry of the server itself needs none. A waiting
 * request gets one message at once and one every {@link CentralServerOptions#heartbeatEvery}, so after a timeout the
 * caller knows whether the resource was busy or the server was down.
 *
 * <p><b>Restart of the server.</b> The server has lost its state and asks all members what they hold. It grants nothing
 * until all have answered, or until all earlier grants must have expired. A token consists of an epoch and a number.
 * Each answering member refuses tokens of the epochs that it knows, and the server continues with the next epoch. So
 * tokens keep growing if at least one member that has seen the newest epoch, and has not restarted since, answers
 * before the next grant.
 *
 * <p><b>If the assumptions fail.</b> Without the server, nothing is granted. A grant message that is too slow, a paused
 * holder, or members with different options can lead to two holders. The newer one has the larger token, so the
 * resource is safe if it refuses smaller tokens.
 *
 * <p>A start of the server takes 2(N-1) messages.
 */
@SuppressWarnings("exports") // Users never see the type of the messages.
public final class CentralServerMutex extends MessagePassingMutex<CentralServerMessage> {
    private CentralServerMutex(Member member, CentralServerOptions options, long inquiry) {
        super(
                member,
                CentralServerMessage.CODEC,
                observer -> new CentralServerProcess(member, options, inquiry, observer));
    }

    /** Joins the group. Throws {@link IllegalArgumentException} if the server of the options is not a member. */
    public static CentralServerMutex join(Member member, CentralServerOptions options) {
        if (!member.peers().contains(options.server())) {
            throw new IllegalArgumentException("the server " + options.server() + " is not among " + member.peers());
        }
        return new CentralServerMutex(member, options, member.host().random().nextLong());
    }

    /** Returns a short text for a frame of this algorithm. */
    public static String describe(Bytes frame) {
        return CentralServerMessage.CODEC.describe(frame);
    }
}
