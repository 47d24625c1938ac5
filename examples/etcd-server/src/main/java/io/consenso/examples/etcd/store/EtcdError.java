// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd.store;

import io.consenso.ConsensusException;
import io.grpc.Status;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CompletionException;

/** The errors of etcd. Clients recognize them by their code and text. */
public enum EtcdError {
    EMPTY_KEY(Status.Code.INVALID_ARGUMENT, "key is not provided"),
    KEY_NOT_FOUND(Status.Code.INVALID_ARGUMENT, "key not found"),
    VALUE_PROVIDED(Status.Code.INVALID_ARGUMENT, "value is provided"),
    LEASE_PROVIDED(Status.Code.INVALID_ARGUMENT, "lease is provided"),
    TOO_MANY_OPERATIONS(Status.Code.INVALID_ARGUMENT, "too many operations in txn request"),
    DUPLICATE_KEY(Status.Code.INVALID_ARGUMENT, "duplicate key given in txn request"),
    INVALID_SORT(Status.Code.INVALID_ARGUMENT, "invalid sort option"),
    REQUEST_TOO_LARGE(Status.Code.INVALID_ARGUMENT, "request is too large"),
    COMPACTED(Status.Code.OUT_OF_RANGE, "mvcc: required revision has been compacted"),
    FUTURE_REVISION(Status.Code.OUT_OF_RANGE, "mvcc: required revision is a future revision"),
    LEASE_NOT_FOUND(Status.Code.NOT_FOUND, "requested lease not found"),
    LEASE_EXISTS(Status.Code.FAILED_PRECONDITION, "lease already exists"),
    TTL_TOO_LARGE(Status.Code.OUT_OF_RANGE, "too large lease TTL"),
    NO_SPACE(Status.Code.RESOURCE_EXHAUSTED, "mvcc: database space exceeded"),
    TOO_MANY_REQUESTS(Status.Code.RESOURCE_EXHAUSTED, "too many requests"),
    NO_LEADER(Status.Code.UNAVAILABLE, "no leader"),
    STOPPED(Status.Code.UNAVAILABLE, "server stopped"),
    /** The only error after which a write may have been applied. */
    TIMEOUT(Status.Code.UNAVAILABLE, "request timed out"),
    /** The answer to a request that raises or clears an alarm. */
    NO_ALARMS(Status.Code.UNIMPLEMENTED, "there are no alarms"),
    /** etcd has no such error; it runs out of memory instead. */
    RESPONSE_TOO_LARGE(Status.Code.RESOURCE_EXHAUSTED, "response is too large; set a limit, or read fewer keys");

    private final Status.Code code;
    private final String text;

    EtcdError(Status.Code code, String text) {
        this.code = code;
        this.text = "etcdserver: " + text;
    }

    /** Returns the exception that refuses a request with this error. A command that throws it changes nothing. */
    public ConsensusException.Rejected rejection() {
        return new ConsensusException.Rejected(name(), text);
    }

    /** Throws the {@link #rejection} if the condition holds. */
    public void throwIf(boolean holds) {
        if (holds) {
            throw rejection();
        }
    }

    /** Returns the error as gRPC sends it. */
    public Status status() {
        return code.toStatus().withDescription(text);
    }

    /** Returns the error for a failure of the group, or empty if etcd has none for it. */
    public static Optional<EtcdError> of(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        if (cause instanceof ConsensusException.Rejected rejected) {
            // A small transaction can reach this limit, with puts that keep large values.
            if (rejected.code().equals(Optional.of("WRITES_TOO_LARGE"))) {
                return Optional.of(REQUEST_TOO_LARGE);
            }
            return Arrays.stream(values())
                    .filter(error -> rejected.code().equals(Optional.of(error.name())))
                    .findFirst();
        }
        if (!(cause instanceof ConsensusException refusal)) {
            return Optional.empty();
        }
        if (refusal.mayBeApplied()) {
            return Optional.of(TIMEOUT);
        } else if (refusal instanceof ConsensusException.Overloaded) {
            return Optional.of(TOO_MANY_REQUESTS);
        } else if (refusal instanceof ConsensusException.NoSpace) {
            return Optional.of(NO_SPACE);
        } else if (refusal instanceof ConsensusException.TooLarge) {
            return Optional.of(REQUEST_TOO_LARGE);
        }
        return Optional.of(refusal instanceof ConsensusException.Halted ? STOPPED : NO_LEADER);
    }
}
