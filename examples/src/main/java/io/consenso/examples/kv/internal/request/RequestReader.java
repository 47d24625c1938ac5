// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv.internal.request;

import io.consenso.Bytes;
import io.consenso.examples.kv.internal.store.Decimal;
import io.consenso.examples.kv.internal.store.KvCommand;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads requests as Redis does: arrays of bulk strings, or lines of words. It checks each length, and takes memory for
 * it, before it stores any data.
 */
public final class RequestReader {
    public static final int LINE_BYTES_MAX = 64 << 10;

    // The limits for a client that still has to send its password. The first two are those of Redis.
    private static final int UNADMITTED_WORDS_MAX = 10;
    private static final int UNADMITTED_WORD_BYTES_MAX = 16 << 10;
    private static final int UNADMITTED_LINE_BYTES_MAX = 4 << 10;

    /** The objects around a word. */
    private static final int WORD_OVERHEAD_BYTES = 64;

    /** A word is in memory twice: as it was read, and in its command. */
    private static final int COPIES = 2;

    private static final int SHORT_LINE_BYTES = 128;
    private static final int CRLF_BYTES = 2;

    private final int requestBytesMax;
    private final LongPredicate memory;
    private final BooleanSupplier isAdmitted;

    private byte[] line = new byte[SHORT_LINE_BYTES];
    private int lineLength;
    private boolean isLineComplete;

    private List<Bytes> words = new ArrayList<>();
    private int wordsMissing;
    private long wordBytes;
    private byte @Nullable [] word;
    private int filled;
    private long takenBytes;

    /**
     * Creates a reader.
     *
     * @param memory takes so many bytes, or returns false
     * @param isAdmitted false while the client still has to send its password, and may only send small requests
     */
    public RequestReader(int requestBytesMax, LongPredicate memory, BooleanSupplier isAdmitted) {
        this.requestBytesMax = requestBytesMax;
        this.memory = memory;
        this.isAdmitted = isAdmitted;
    }

    /**
     * Returns the next request, which has no words if the client sent an empty one. Returns null if it needs more data
     * or more memory; see {@link #needsMemory}.
     */
    @Nullable
    public List<Bytes> read(ByteBuf in) throws ProtocolViolation {
        while (true) {
            if (word != null) {
                if (!readWord(word, in)) {
                    return null;
                }
            } else if (!readLine(in)) {
                return null;
            } else if (isInline()) {
                return splitLine();
            } else if (wordsMissing == 0) {
                beginArray();
            } else if (!beginWord()) {
                return null;
            }
            if (wordsMissing == 0) {
                List<Bytes> complete = words;
                words = new ArrayList<>();
                return complete;
            }
        }
    }

    /** Returns whether the last {@link #read} of this buffer has stopped for lack of memory. */
    public boolean needsMemory(ByteBuf in) {
        return isLineComplete || in.isReadable();
    }

    public boolean isInRequest() {
        return lineLength > 0 || wordsMissing > 0;
    }

    /** Returns the memory that was taken since the last call. The caller must release it. */
    public long collectTakenBytes() {
        long taken = takenBytes;
        takenBytes = 0;
        return taken;
    }

    /** Forgets an incomplete request. */
    public void clear() {
        words = new ArrayList<>();
        word = null;
        wordsMissing = 0;
        clearLine();
    }

    private boolean take(long bytes) {
        boolean isTaken = memory.test(bytes);
        takenBytes += isTaken ? bytes : 0;
        return isTaken;
    }

    private boolean isInline() {
        return wordsMissing == 0 && line[0] != '*';
    }

    /** Reads up to the line feed of an inline request, or up to one byte after the carriage return of a length. */
    private boolean readLine(ByteBuf in) throws ProtocolViolation {
        int bytesMax = isAdmitted.getAsBoolean() ? LINE_BYTES_MAX : UNADMITTED_LINE_BYTES_MAX;
        while (!isLineComplete && in.isReadable()) {
            if (lineLength == line.length && !growLine()) {
                return false;
            }
            byte next = in.readByte();
            line[lineLength++] = next;
            isLineComplete = isInline() ? next == '\n' : lineLength > 1 && line[lineLength - 2] == '\r';
            if (!isLineComplete && lineLength > bytesMax) {
                throw new ProtocolViolation("too big "
                        + (isInline()
                                ? "inline request"
                                : wordsMissing == 0 ? "mbulk count string" : "bulk count string"));
            }
        }
        return isLineComplete;
    }

    private boolean growLine() {
        int length = Math.min(2 * line.length, LINE_BYTES_MAX + 1);
        if (!take(length - line.length)) {
            return false;
        }
        line = Arrays.copyOf(line, length);
        return true;
    }

    private void clearLine() {
        line = line.length > SHORT_LINE_BYTES ? new byte[SHORT_LINE_BYTES] : line;
        lineLength = 0;
        isLineComplete = false;
    }

    private @Nullable List<Bytes> splitLine() throws ProtocolViolation {
        long blanks = 0;
        for (int i = 0; i < lineLength; i++) {
            blanks += InlineWords.isBlank(line[i]) ? 1 : 0;
        }
        if (!take((long) COPIES * lineLength + WORD_OVERHEAD_BYTES * blanks)) {
            return null;
        }
        byte[] text = Arrays.copyOf(line, lineLength - 1);
        clearLine();
        return InlineWords.split(text);
    }

    private @Nullable Long announced() {
        return Decimal.parse(Bytes.wrap(line), 1, lineLength - CRLF_BYTES);
    }

    private void beginArray() throws ProtocolViolation {
        Long count = announced();
        if (count == null || count > KvCommand.WORDS_MAX) {
            throw new ProtocolViolation("invalid multibulk length");
        }
        if (count > UNADMITTED_WORDS_MAX && !isAdmitted.getAsBoolean()) {
            throw new ProtocolViolation("unauthenticated multibulk length");
        }
        wordsMissing = (int) Math.max(0, count);
        wordBytes = 0;
        clearLine();
    }

    private boolean beginWord() throws ProtocolViolation {
        if (line[0] != '$') {
            throw new ProtocolViolation("expected '$', got '" + (char) (line[0] & 0xFF) + "'");
        }
        Long length = announced();
        if (length == null || length < 0 || length > requestBytesMax) {
            throw new ProtocolViolation("invalid bulk length");
        }
        if (length > UNADMITTED_WORD_BYTES_MAX && !isAdmitted.getAsBoolean()) {
            throw new ProtocolViolation("unauthenticated bulk length");
        }
        if (wordBytes + length > requestBytesMax) {
            throw new ProtocolViolation("request longer than " + requestBytesMax + " bytes");
        }
        if (!take(COPIES * length + WORD_OVERHEAD_BYTES)) {
            return false;
        }
        wordBytes += length;
        word = new byte[length.intValue()];
        filled = 0;
        clearLine();
        return true;
    }

    /** Reads the word and two more bytes, which Redis does not check. */
    private boolean readWord(byte[] target, ByteBuf in) {
        int length = Math.min(in.readableBytes(), target.length + CRLF_BYTES - filled);
        if (filled < target.length) {
            in.getBytes(in.readerIndex(), target, filled, Math.min(length, target.length - filled));
        }
        in.skipBytes(length);
        filled += length;
        if (filled < target.length + CRLF_BYTES) {
            return false;
        }
        words.add(Bytes.wrap(target));
        word = null;
        wordsMissing--;
        return true;
    }

    /** Reports invalid data. Nothing after it can be read. */
    public static final class ProtocolViolation extends Exception {
        private static final long serialVersionUID = 1L;

        ProtocolViolation(String what) {
            super("ERR Protocol error: " + what, null, false, false);
        }
    }
}
