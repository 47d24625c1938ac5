// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.Strictness;
import com.google.gson.TypeAdapter;
import com.google.gson.annotations.JsonAdapter;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.gson.stream.JsonWriter;
import io.consenso.Bytes;
import io.consenso.ForeignText;
import java.io.IOException;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.util.Base64;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/** Shows the bytes of an application without its classes: JSON as JSON, text as text, and other bytes with escapes. */
@JsonAdapter(ShownBytes.Adapter.class)
public final class ShownBytes {
    private final Bytes bytes;

    /** Null if the bytes are binary. */
    private final @Nullable String decoded;

    private ShownBytes(Bytes bytes) {
        this.bytes = bytes;
        String text = bytes.toUtf8();
        boolean isText = text.chars().allMatch(c -> c >= ' ' || c == '\n' || c == '\r' || c == '\t');
        decoded = isText && Bytes.ofUtf8(text).equals(bytes) ? text : null;
    }

    /** Returns a value that Gson writes in the form that {@link #encoding} names. */
    public static ShownBytes of(Bytes bytes) {
        return new ShownBytes(bytes);
    }

    /** Returns {@code json}, {@code text} or {@code base64}. */
    public String encoding() {
        return decoded == null ? "base64" : isJson(decoded) ? "json" : "text";
    }

    /** Returns one line that cannot control a terminal. Text within binary data stays legible. */
    public String text() {
        return ForeignText.line(decoded == null ? escaped() : decoded, Integer.MAX_VALUE);
    }

    private String escaped() {
        StringBuilder line = new StringBuilder();
        ByteBuffer in = bytes.asByteBuffer();
        CharBuffer run = CharBuffer.allocate(bytes.length());
        CharsetDecoder decoder = UTF_8.newDecoder();
        while (in.hasRemaining()) {
            boolean isMalformed = decoder.reset().decode(in, run.clear(), true).isError();
            for (run.flip(); run.hasRemaining(); ) {
                char next = run.get();
                if (next < ' ' || next == 0x7f || next == '\\') {
                    line.append("\\x").append(HexFormat.of().toHexDigits((byte) next));
                } else {
                    line.append(next);
                }
            }
            if (isMalformed) {
                line.append("\\x").append(HexFormat.of().toHexDigits(in.get()));
            }
        }
        return line.toString();
    }

    private static boolean isJson(String text) {
        // The parser would accept an empty text and a byte order mark.
        if (text.isBlank() || "{[\"-0123456789tfn".indexOf(text.stripLeading().charAt(0)) < 0) {
            return false;
        }
        try (JsonReader reader = new JsonReader(new StringReader(text))) {
            reader.setStrictness(Strictness.STRICT);
            var _ = JsonParser.parseReader(reader);
            return reader.peek() == JsonToken.END_DOCUMENT;
        } catch (IOException | JsonParseException _) {
            return false;
        }
    }

    /** Copies JSON instead of parsing it, so that long numbers and repeated names stay as they are. */
    static final class Adapter extends TypeAdapter<ShownBytes> {
        @Override
        public void write(JsonWriter out, ShownBytes value) throws IOException {
            String text = value.decoded;
            if (text == null) {
                out.value(Base64.getEncoder().encodeToString(value.bytes.toArray()));
            } else if (isJson(text)) {
                out.jsonValue(text.replace('\n', ' ').replace('\r', ' ').replace('\t', ' '));
            } else {
                out.value(text);
            }
        }

        @Override
        public ShownBytes read(JsonReader in) {
            throw new UnsupportedOperationException();
        }
    }
}
