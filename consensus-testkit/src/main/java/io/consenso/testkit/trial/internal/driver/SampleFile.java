// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.driver;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.SnapshotMeta;
import io.consenso.engine.MembershipCodec;
import io.consenso.spi.Entry;
import io.consenso.testkit.trial.internal.check.Call;
import io.consenso.testkit.trial.internal.check.Decoding;
import io.consenso.testkit.trial.internal.check.Outcome;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Deque;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;

/**
 * The text of a {@link Sample}. It is ASCII, and neither the ends of lines nor blanks around them matter.
 *
 * <p>The first line names the format. Each further line has a keyword and fields, separated by blanks. Bytes are a
 * quote and text, in which {@code %} escapes a byte; or {@code x} and hexadecimal digits; or {@code =} and a zlib
 * stream in Base64. The last line has the CRC-32C of all lines before it. Users keep these files for good, so a change
 * needs a new number, and the earlier ones must still be read.
 */
final class SampleFile {
    private static final String NAME = "consenso-sample";
    private static final int FORMAT = 1;
    private static final int HEXADECIMAL_BYTES_MAX = 64;
    private static final String BYTE_ORDER_MARK = "\uFEFF";

    private final Deque<List<String>> lines = new ArrayDeque<>();

    private SampleFile() {}

    static String write(Sample sample) {
        SampleFile file = new SampleFile();
        StoredReplica stored = sample.stored();
        SnapshotMeta meta = stored.meta();
        file.add(NAME, FORMAT);
        file.add("group", Bytes.ofUtf8(sample.engine()), sample.version(), sample.timeMillis());
        file.add("storage", stored.storageId(), stored.hardState());
        Bytes members =
                Bytes.wrap(MembershipCodec.toByteString(meta.membership()).toByteArray());
        file.add("snapshot", meta.index(), meta.epoch(), members, stored.snapshot());
        stored.files().forEach((name, content) -> file.add("file", Bytes.ofUtf8(name), content));
        file.addPart(sample.before());
        sample.answers().forEach((query, answer) -> {
            file.add("query", query);
            file.addOutcome(answer);
        });
        sample.rows().forEach(row -> file.add("row", Bytes.ofUtf8(row.table()), row.key(), row.value()));
        file.add("after-snapshot");
        file.addPart(sample.after());
        file.add("checksum", file.checksum());
        return file.text();
    }

    private void addPart(Sample.Part part) {
        part.entries().forEach(entry -> add("entry", entry.index(), entry.epoch(), entry.kind(), entry.payload()));
        for (Call call : part.calls()) {
            call.command()
                    .ifPresentOrElse(
                            it -> add(
                                    "command",
                                    it.index(),
                                    it.ordinal(),
                                    it.timeMillis(),
                                    it.seed(),
                                    it.session(),
                                    it.payload()),
                            () -> add("call", Bytes.ofUtf8(call.place())));
            addOutcome(call.outcome());
        }
    }

    /** Leaves out the writes, whose form belongs to the library. The rows show their result. */
    private void addOutcome(Outcome outcome) {
        add(outcome.reply().isPresent() ? "reply" : "thrown", outcome.reply().orElse(Bytes.ofUtf8(outcome.thrown())));
        outcome.events().forEach(event -> add("event", event));
        outcome.timers()
                .forEach((name, timer) ->
                        timer.ifPresentOrElse(set -> addTimer(name, set), () -> add("timer", Bytes.ofUtf8(name))));
    }

    private void addTimer(String name, Outcome.Timer timer) {
        if (timer.isLease()) {
            add("timer", Bytes.ofUtf8(name), timer.millis(), timer.command(), Bytes.ofUtf8("lease"));
        } else {
            add("timer", Bytes.ofUtf8(name), timer.millis(), timer.command());
        }
    }

    private void add(Object... fields) {
        lines.add(Stream.of(fields)
                .map(field -> field instanceof Bytes bytes ? encode(bytes) : field.toString())
                .toList());
    }

    private String text() {
        return lines.stream().map(line -> String.join(" ", line) + "\n").collect(Collectors.joining());
    }

    private String checksum() {
        return HexFormat.of().toHexDigits(Bytes.ofUtf8(text()).crc32c());
    }

    /** Throws {@link IllegalArgumentException} if the text is no sample, is changed, or has a newer format. */
    static Sample read(String text) {
        SampleFile file = new SampleFile();
        text.replace(BYTE_ORDER_MARK, "")
                .lines()
                .filter(line -> !line.isBlank())
                .forEach(line -> file.lines.add(List.of(line.strip().split("\\s+", -1))));
        if (!file.isAt(NAME)) {
            throw new IllegalArgumentException("it does not begin with '" + NAME + "'");
        } else if (!file.lines.getFirst().equals(List.of(NAME, Integer.toString(FORMAT)))) {
            throw new IllegalArgumentException("it begins with '" + String.join(" ", file.lines.getFirst())
                    + "', but this testkit reads only format " + FORMAT + "; use a newer one");
        }
        List<String> last = file.lines.removeLast();
        if (!last.equals(List.of("checksum", file.checksum()))) {
            throw new IllegalArgumentException("it was changed or cut off; restore it from version control");
        }
        file.take(NAME);
        return file.takeSample();
    }

    private Sample takeSample() {
        Fields group = take("group");
        StoredReplica stored = takeStored();
        Sample.Part before = takePart();
        Map<Bytes, Outcome> answers = new LinkedHashMap<>();
        each("query", query -> answers.put(query.bytes(), takeOutcome()));
        List<StoredRow> rows = new ArrayList<>();
        each("row", row -> rows.add(new StoredRow(row.text(), row.bytes(), row.bytes())));
        take("after-snapshot");
        return new Sample(
                group.text(), (int) group.number(), group.number(), stored, before, answers, rows, takePart());
    }

    private StoredReplica takeStored() {
        Fields storage = take("storage");
        Fields snapshot = take("snapshot");
        SnapshotMeta meta =
                new SnapshotMeta(snapshot.number(), snapshot.number(), MembershipCodec.decode(snapshot.bytes()));
        SortedMap<String, Bytes> files = new TreeMap<>();
        each("file", file -> files.put(file.text(), file.bytes()));
        return new StoredReplica(storage.number(), storage.bytes(), meta, snapshot.bytes(), files);
    }

    private Sample.Part takePart() {
        List<Entry> entries = new ArrayList<>();
        each(
                "entry",
                it -> entries.add(new Entry(it.number(), it.number(), Entry.Kind.valueOf(it.word()), it.bytes())));
        List<Call> calls = new ArrayList<>();
        while (isAt("command") || isAt("call")) {
            calls.add(isAt("call") ? new Call(take("call").text(), Optional.empty(), takeOutcome()) : takeCommand());
        }
        return new Sample.Part(entries, calls);
    }

    private Call takeCommand() {
        Fields it = take("command");
        return Call.of(
                new Command(it.number(), (int) it.number(), it.number(), it.number(), it.number(), it.bytes()),
                takeOutcome());
    }

    private Outcome takeOutcome() {
        if (isAt("thrown")) {
            return Outcome.ofThrown(take("thrown").text());
        }
        Bytes reply = take("reply").bytes();
        List<Bytes> events = new ArrayList<>();
        each("event", event -> events.add(event.bytes()));
        SortedMap<String, Optional<Outcome.Timer>> timers = new TreeMap<>();
        each(
                "timer",
                it -> timers.put(
                        it.text(),
                        it.rest().hasNext()
                                ? Optional.of(new Outcome.Timer(
                                        it.number(),
                                        it.bytes(),
                                        it.rest().hasNext() && it.text().equals("lease")))
                                : Optional.empty()));
        return new Outcome(Optional.of(reply), "", events, timers, Optional.empty());
    }

    private boolean isAt(String keyword) {
        return !lines.isEmpty() && lines.getFirst().getFirst().equals(keyword);
    }

    private Fields take(String keyword) {
        if (!isAt(keyword)) {
            throw new IllegalArgumentException("a line '" + keyword + "' is missing");
        }
        return new Fields(lines.removeFirst().listIterator(1));
    }

    private void each(String keyword, Consumer<Fields> reader) {
        while (isAt(keyword)) {
            reader.accept(take(keyword));
        }
    }

    /** The fields of a line that are not read yet. */
    private record Fields(Iterator<String> rest) {
        String word() {
            if (!rest.hasNext()) {
                throw new IllegalArgumentException("a line is too short");
            }
            return rest.next();
        }

        long number() {
            return Long.parseLong(word());
        }

        Bytes bytes() {
            return decode(word());
        }

        String text() {
            return bytes().toUtf8();
        }
    }

    private static String encode(Bytes bytes) {
        if (!Decoding.isText(bytes) && bytes.length() <= HEXADECIMAL_BYTES_MAX) {
            return "x" + HexFormat.of().formatHex(bytes.toArray());
        } else if (!Decoding.isText(bytes)) {
            ByteArrayOutputStream packed = new ByteArrayOutputStream();
            try (OutputStream out = new DeflaterOutputStream(packed)) {
                bytes.writeTo(out);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return "=" + Base64.getEncoder().encodeToString(packed.toByteArray());
        }
        StringBuilder text = new StringBuilder("'");
        for (byte each : bytes.toArray()) {
            boolean isPlain = each > ' ' && each != '%' && each != '+';
            text.append(
                    isPlain ? Character.toString(each) : "%" + HexFormat.of().toHexDigits(each));
        }
        return text.toString();
    }

    private static Bytes decode(String field) {
        if (field.startsWith("'")) {
            return Bytes.ofUtf8(URLDecoder.decode(field.substring(1), StandardCharsets.UTF_8));
        } else if (field.startsWith("x")) {
            return Bytes.wrap(HexFormat.of().parseHex(field.substring(1)));
        }
        try (InputStream in = new InflaterInputStream(
                new ByteArrayInputStream(Base64.getDecoder().decode(field.substring(1))))) {
            return Bytes.readFrom(in);
        } catch (IOException e) {
            throw new IllegalArgumentException("a field is damaged", e);
        }
    }
}
