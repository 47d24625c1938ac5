// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv.internal.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.examples.kv.FakeReplica;
import io.consenso.examples.kv.KvStore;
import io.consenso.examples.kv.internal.request.Request;
import io.consenso.examples.kv.internal.request.RequestReader;
import io.consenso.examples.kv.internal.request.RequestReader.ProtocolViolation;
import io.consenso.examples.kv.internal.store.Decimal;
import io.consenso.examples.kv.internal.store.Glob;
import io.consenso.examples.kv.internal.store.KvCommand;
import io.consenso.examples.kv.internal.store.KvCommand.Op;
import io.consenso.examples.kv.internal.store.Refusal;
import io.consenso.examples.kv.internal.store.Reply;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.PropertyDefaults;
import net.jqwik.api.Provide;
import net.jqwik.api.constraints.Chars;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import net.jqwik.api.constraints.StringLength;

/** Any input gives a value or a clear error. */
@PropertyDefaults(tries = 300)
class KvParserProperties {
    private static final Service SERVICE = new GroupService(new FakeReplica().backend());
    private static final int REQUEST_BYTES_MAX = 1_000;

    private static Bytes bytes(String text) {
        return Bytes.wrap(text.getBytes(ISO_8859_1));
    }

    private static Arbitrary<String> joined(String... parts) {
        return Arbitraries.of(parts).list().ofMaxSize(12).map(all -> String.join("", all));
    }

    @Provide
    Arbitrary<String> streams() {
        return joined(
                "*1\r\n",
                "*2\r\n",
                "$1\r\n",
                "$0\r\n",
                "a\r\n",
                "\r\n",
                "\n",
                "\r",
                "*",
                "$",
                "-1",
                "999",
                "2147483648",
                " ",
                "\"",
                "'",
                "\\",
                "\\x4",
                "\0",
                "\u00ff",
                "x".repeat(200));
    }

    @Provide
    Arbitrary<List<String>> words() {
        return Arbitraries.strings()
                .withCharRange('\0', '\u00ff')
                .ofMaxLength(20)
                .list()
                .ofMinSize(1)
                .ofMaxSize(5);
    }

    @Provide
    Arbitrary<String> numbers() {
        return Arbitraries.oneOf(
                joined("-", "+", "0", "1", "9", " ", "kb", "G", "\u00b2", "922337203685477580"),
                Arbitraries.bigIntegers()
                        .between(BigInteger.valueOf(-2), BigInteger.TWO)
                        .flatMap(step -> Arbitraries.longs()
                                .map(number ->
                                        BigInteger.valueOf(number).add(step).toString())));
    }

    /** Returns the requests and the error. The data arrives in pieces, and memory is refused at random. */
    private static List<Object> read(String stream, int pieceBytes, Random refusals) {
        long[] taken = {0};
        RequestReader reader = new RequestReader(
                REQUEST_BYTES_MAX,
                wanted -> {
                    boolean isGranted = refusals.nextBoolean();
                    taken[0] += isGranted ? wanted : 0;
                    return isGranted;
                },
                () -> true);
        List<Object> found = new ArrayList<>();
        ByteBuf all = Unpooled.wrappedBuffer(stream.getBytes(ISO_8859_1));
        try {
            while (all.isReadable()) {
                ByteBuf piece = all.readSlice(Math.min(pieceBytes, all.readableBytes()));
                while (reader.needsMemory(piece)) {
                    List<Bytes> words = reader.read(piece);
                    if (words != null) {
                        found.add(words);
                        assertThat(reader.collectTakenBytes())
                                .isGreaterThanOrEqualTo(
                                        words.stream().mapToLong(Bytes::length).sum());
                    }
                }
            }
        } catch (ProtocolViolation violation) {
            assertThat(violation).hasMessageStartingWith("ERR Protocol error: ");
            found.add(violation.getMessage());
        }
        assertThat(taken[0]).isLessThanOrEqualTo(70L * stream.length() + 2 * REQUEST_BYTES_MAX);
        return found;
    }

    @Property(seed = "1")
    void requestsDependNeitherOnPiecesNorOnPauses(
            @ForAll("streams") String stream, @ForAll @IntRange(min = 1, max = 9) int pieceBytes, @ForAll long seed) {
        assertThat(read(stream, pieceBytes, new Random(seed)))
                .isEqualTo(read(stream, Integer.MAX_VALUE, new Random(1)));
    }

    @Property(seed = "1")
    void anyWordsCanBeSentAsAnArrayAndAsALine(@ForAll("words") List<String> words, @ForAll long seed) {
        String line = new OddRequests(new Random(seed), true).inline(words);
        List<Bytes> expected = words.stream().map(KvParserProperties::bytes).toList();
        assertThat(read(RespClient.request(words) + " " + line, 7, new Random(seed)))
                .containsExactly(expected, expected);
    }

    @Property(seed = "1")
    void anyRequestBecomesACommandOrARefusal(@ForAll Verb verb, @ForAll("words") List<String> args) {
        List<Bytes> words = new ArrayList<>(List.of(bytes(verb.name())));
        args.forEach(arg -> words.add(bytes(arg)));
        Call call = Call.of(new Request(words), new Session(1, Passwords.NONE), SERVICE, new ClientMemory(1, 1));
        if (call instanceof Call.Store store) {
            assertThat(KvCommand.decode(store.command().encode())).isEqualTo(store.command());
        }
    }

    @Property(seed = "1")
    void aPatternMatchesWhatItsRegularExpressionMatches(
            @ForAll @Size(max = 6) List<@IntRange(max = 6) Integer> elements,
            @ForAll @Chars({'a', 'b', 'c', '*'}) @StringLength(min = 1, max = 5) String key)
            throws Refusal {
        List<String> globs = List.of("*", "?", "a", "b", "[b-c]", "[^a]", "\\*");
        List<String> expressions = List.of(".*", ".", "a", "b", "[b-c]", "[^a]", "\\*");
        String pattern = elements.stream().map(globs::get).collect(Collectors.joining());
        assertThat(new Glob(bytes(pattern)).matches(bytes(key)))
                .isEqualTo(key.matches(elements.stream().map(expressions::get).collect(Collectors.joining())));
    }

    @Property(seed = "1")
    void aStarBeforeAnyPatternMatchesMore(
            @ForAll @Chars({'a', '*', '?', '[', ']', '^', '-', '\\'}) @StringLength(max = 9) String pattern,
            @ForAll @Chars({'a', ']', '\\'}) @StringLength(min = 1, max = 3) String key)
            throws Refusal {
        if (new Glob(bytes(pattern)).matches(bytes(key))) {
            assertThat(new Glob(bytes("*" + pattern)).matches(bytes("a" + key))).isTrue();
        }
    }

    @Property(seed = "1")
    void onlyTheShortestFormOfALongIsAnInteger(@ForAll("numbers") String text) {
        boolean isLong = text.matches("0|-?[1-9][0-9]*") && new BigInteger(text).bitLength() < Long.SIZE;
        assertThat(Decimal.parse(bytes(text))).isEqualTo(isLong ? Long.valueOf(text) : null);
        Long cursor = Decimal.parseCursor(text);
        Long size = Decimal.parseSize(text);
        if (isLong) {
            assertThat(cursor).isEqualTo(Long.valueOf(text));
            assertThat(size).isEqualTo(text.startsWith("-") ? null : cursor);
        }
    }

    @Property(seed = "1")
    void anyBytesAreACommandOrGetAnError(
            @ForAll Op op,
            @ForAll @Size(max = 5) List<@Size(max = 9) byte[]> args,
            @ForAll @Size(max = 3) byte[] tail,
            @ForAll boolean hasTail) {
        KvStore store = filled();
        Bytes valid = new KvCommand(op, args.stream().map(Bytes::wrap).toList()).encode();
        Bytes command = hasTail ? Bytes.concat(List.of(valid, Bytes.wrap(tail))) : valid;
        for (Bytes reply : List.of(store.query(command), store.apply(new Command(9, 0, 0, 0, command)))) {
            assertThat(Reply.decode(reply).encode()).isEqualTo(reply);
        }
    }

    @Property(seed = "1")
    void aDamagedSnapshotIsRestoredOrRefused(
            @ForAll @IntRange(max = 999) int position, @ForAll byte value, @ForAll boolean isCut) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        filled().snapshot().writeTo(out);
        byte[] damaged = out.toByteArray();
        damaged[position % damaged.length] = value;
        KvStore store = new KvStore();
        try {
            store.restore(
                    new ByteArrayInputStream(isCut ? Arrays.copyOf(damaged, position % damaged.length) : damaged));
        } catch (IOException refused) {
            assertThat(refused instanceof EOFException || refused.getMessage().contains("snapshot"))
                    .isTrue();
            return;
        }
        assertThat(isCut).isFalse();
        assertThat(Reply.decode(store.query(new KvCommand(Op.GET, bytes("k")).encode())))
                .isEqualTo(Reply.bulk("v"));
    }

    private static KvStore filled() {
        KvStore store = new KvStore();
        store.versionRaised(KvCommand.VERSION);
        Stream.of(
                        new KvCommand(Op.MSET, bytes("k"), bytes("v"), Bytes.EMPTY, bytes("1")),
                        new KvCommand(Op.EXPIRE, Bytes.EMPTY, Bytes.ofLong(100)),
                        new KvCommand(Op.LIMIT, Bytes.ofLong(1 << 20)))
                .forEach(command -> store.apply(new Command(1, 0, 0, 0, command.encode())));
        return store;
    }
}
