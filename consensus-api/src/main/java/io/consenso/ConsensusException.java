// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso;

import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The reason why a command or a query failed. Each subclass documents whether the command was applied and whether the
 * caller may retry.
 */
public abstract sealed class ConsensusException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private ConsensusException(String message, Throwable cause) {
        super(message, cause);
    }

    private ConsensusException(String message) {
        super(message);
    }

    /**
     * Returns false if the command was not applied and never will be. Returns true if it was applied or may be applied.
     */
    public abstract boolean mayBeApplied();

    /** No leader accepted the request in time. It was not applied. Retry later or on another replica. */
    public static final class NotLeader extends ConsensusException {
        private static final long serialVersionUID = 1L;
        private final transient Optional<PeerId> leader;

        /** Creates the exception with the current leader, if known. */
        public NotLeader(String message, Optional<PeerId> leader) {
            super(message);
            this.leader = leader;
        }

        /** Returns the leader that this replica knew when the request failed. */
        public Optional<PeerId> leader() {
            return leader;
        }

        @Override
        public boolean mayBeApplied() {
            return false;
        }
    }

    /** The members of the group cannot be changed in this way now. They are the same as before. */
    public static final class ChangeRefused extends ConsensusException {
        private static final long serialVersionUID = 1L;

        private final boolean isNotFound;

        /** Creates the exception with the reason. */
        public ChangeRefused(String message) {
            this(message, false);
        }

        /** Creates the exception with the reason, and the result of {@link #isNotFound}. */
        public ChangeRefused(String message, boolean isNotFound) {
            super(message);
            this.isNotFound = isNotFound;
        }

        /** Returns whether {@link GroupAdmin#removeConsumer} was refused because the group has no such consumer. */
        public boolean isNotFound() {
            return isNotFound;
        }

        @Override
        public boolean mayBeApplied() {
            return false;
        }
    }

    /**
     * The command needs a newer version than the group has. It was not applied. Retry when all members run the newer
     * build.
     */
    public static final class NotSupported extends ConsensusException {
        private static final long serialVersionUID = 1L;

        /** Creates the exception. The message contains both versions. */
        public NotSupported(String message) {
            super(message);
        }

        @Override
        public boolean mayBeApplied() {
            return false;
        }
    }

    /**
     * Too many requests are waiting, so this one has no room or has waited too long. The request was not applied. Retry
     * after a delay.
     */
    public static final class Overloaded extends ConsensusException {
        private static final long serialVersionUID = 1L;

        /** Creates the exception. The message names the limit that was reached. */
        public Overloaded(String message) {
            super(message);
        }

        @Override
        public boolean mayBeApplied() {
            return false;
        }
    }

    /**
     * The disk of this replica, or those of too many voters, are nearly full. The command was not applied. Retry on
     * another replica, or when space is free again.
     */
    public static final class NoSpace extends ConsensusException {
        private static final long serialVersionUID = 1L;

        /** Creates the exception. The message says which disks are full. */
        public NoSpace(String message) {
            super(message);
        }

        @Override
        public boolean mayBeApplied() {
            return false;
        }
    }

    /** The command is larger than the replica accepts. It was not applied, and a retry fails again. */
    public static final class TooLarge extends ConsensusException {
        private static final long serialVersionUID = 1L;

        /** Creates the exception. The message contains the size of the command and the limit. */
        public TooLarge(String message) {
            super(message);
        }

        @Override
        public boolean mayBeApplied() {
            return false;
        }
    }

    /**
     * The command was sent to a leader, but no reply arrived in time. It may have been applied, or may be applied
     * later. Read the state before you retry.
     */
    public static final class OutcomeUnknown extends ConsensusException {
        private static final long serialVersionUID = 1L;

        /** Creates the exception. The message says what the caller waited for. */
        public OutcomeUnknown(String message) {
            super(message);
        }

        @Override
        public boolean mayBeApplied() {
            return true;
        }
    }

    /**
     * The state machine threw an exception for this command; the message describes the exception. The command is in the
     * log and counts as applied: it is not applied again, and the outcome is the same on every replica. The state has
     * changed only if the state machine changed it before it threw. A retry is a new command. A command
     * that {@linkplain StateMachine#admissionCodec cannot be decoded} is also rejected, and changes nothing.
     */
    public static final class Rejected extends ConsensusException {
        private static final long serialVersionUID = 1L;
        private static final int MESSAGE_LENGTH_MAX = 1_000;
        private static final Pattern CODE = Pattern.compile("[A-Za-z0-9_.-]{1,64}");

        /** The code is a part of the message, which every version of the library stores and passes on unchanged. */
        private static final Pattern PREFIX = Pattern.compile("\\[code=(" + CODE.pattern() + ")] ");

        /**
         * Release 0.3 has this message without a code. A command may catch it and put it into its reply or its state,
         * so a prefix would make replicas and replays differ.
         */
        private static final Pattern WRITES_TOO_LARGE = Pattern.compile("a command can write at most \\d+ bytes");

        /**
         * The JVM throws these exceptions itself, and omits their messages in compiled code
         * (OmitStackTraceInFastThrow).
         */
        private static final Set<Class<?>> WITHOUT_MESSAGE = Set.of(
                ArithmeticException.class,
                ArrayIndexOutOfBoundsException.class,
                ArrayStoreException.class,
                ClassCastException.class,
                NullPointerException.class);

        /** Creates the exception with the reason. A state machine may throw it to reject a command. */
        public Rejected(String message) {
            super(message);
        }

        /**
         * Creates the exception with a code, by which callers tell rejections apart. The message is {@code [code=CODE]
         * reason}.
         *
         * @param code 1 to 64 ASCII letters, digits and {@code _ . -}, such as the name of an enum constant
         * @throws IllegalArgumentException if the code has another form
         */
        public Rejected(String code, String reason) {
            super(prefix(code) + reason);
        }

        private static String prefix(String code) {
            if (!CODE.matcher(code).matches()) {
                throw new IllegalArgumentException(
                        "a code has 1 to 64 ASCII letters, digits and _ . -, but is " + ForeignText.quoted(code));
            }
            return "[code=" + code + "] ";
        }

        /**
         * Returns the code that the state machine gave, if any. It is read from the start of the message, so do not begin
         * a message without a code with text from a caller.
         */
        public Optional<String> code() {
            String message = String.valueOf(getMessage());
            Matcher prefix = PREFIX.matcher(message);
            if (prefix.lookingAt()) {
                return Optional.of(prefix.group(1));
            }
            return WRITES_TOO_LARGE.matcher(message).matches() ? Optional.of("WRITES_TOO_LARGE") : Optional.empty();
        }

        /** Returns the message without the code. */
        public String reason() {
            String message = String.valueOf(getMessage());
            Matcher prefix = PREFIX.matcher(message);
            return prefix.lookingAt() ? message.substring(prefix.end()) : message;
        }

        /**
         * Returns the exception that the caller gets if the state machine throws {@code thrown}. The message contains
         * the class and the message of {@code thrown}. If {@code thrown} is a {@code Rejected} itself, its message is
         * kept without the class. The message is cut to 1,000 characters.
         *
         * <p>For {@code NullPointerException}, {@code ArithmeticException}, {@code ArrayIndexOutOfBoundsException},
         * {@code ArrayStoreException} and {@code ClassCastException}, the message contains only the class. The JVM
         * throws these exceptions itself. Their messages depend on JVM options and on compiled code, so they may differ
         * between replicas.
         */
        public static Rejected by(RuntimeException thrown) {
            return by((Exception) thrown);
        }

        /** Like {@link #by(RuntimeException)}, but also for a checked exception, as other JVM languages throw it. */
        public static Rejected by(Exception thrown) {
            String text = describe(thrown);
            return new Rejected(text.substring(0, Math.min(text.length(), MESSAGE_LENGTH_MAX)));
        }

        private static String describe(Exception thrown) {
            String message = String.valueOf(thrown.getMessage());
            if (thrown instanceof Rejected) {
                return message;
            }
            Class<?> type = thrown.getClass();
            return WITHOUT_MESSAGE.contains(type) ? type.getName() : type.getName() + ": " + message;
        }

        @Override
        public boolean mayBeApplied() {
            return true;
        }
    }

    /**
     * This replica has stopped, because it was closed or because of a fault, see {@link #getCause()}. The request was
     * not applied. Retry on another replica. A remote client also fails with it if its group was restored or recovered.
     */
    public static final class Halted extends ConsensusException {
        private static final long serialVersionUID = 1L;

        /** Creates the exception for a replica that was stopped by a fault. */
        public Halted(String message, Throwable cause) {
            super(message, cause);
        }

        /** Creates the exception for a replica that was closed. */
        public Halted(String message) {
            super(message);
        }

        @Override
        public boolean mayBeApplied() {
            return false;
        }
    }
}
