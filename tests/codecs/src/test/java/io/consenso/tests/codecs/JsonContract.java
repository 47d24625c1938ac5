// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.codecs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.annotation.JsonValue;
import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.CodecException;
import io.consenso.TypedRequest;
import io.consenso.internal.codec.DescribedCodec;
import io.consenso.internal.codec.LegacyEncoding;
import io.consenso.tests.codecs.Everything.Circle;
import io.consenso.tests.codecs.Everything.Color;
import io.consenso.tests.codecs.Everything.Ok;
import io.consenso.tests.codecs.Everything.Result;
import io.consenso.tests.codecs.Everything.Shape;
import io.consenso.tests.fixtures.AnyInput;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** What the codecs of both versions of Jackson promise. Both must give the texts of this class. */
abstract class JsonContract extends CodecContract {
    abstract <T> Codec<T> codec(Class<T> type);

    abstract Codec<Result<Shape>> results();

    /** Returns a codec whose settings name fields in snake case and add a serializer for {@link URI}. */
    abstract Codec<Link> customized();

    record Link(URI homePage) {}

    record Counts(int plain, Integer boxed, Optional<Integer> optional, OptionalInt optionalInt) {}

    @Test
    void findsTheFieldsThatStoredBytesLeaveOut() {
        var codec = (DescribedCodec) codec(Counts.class);
        for (String name : List.of("plain", "boxed", "optional", "optionalInt")) {
            var fields = Set.of(new DescribedCodec.Member(0, name));
            assertThat(codec.hasFields(Bytes.ofUtf8("{}"), fields)).as(name).isFalse();
            assertThat(codec.hasFields(Bytes.ofUtf8("{\"" + name + "\":0}"), fields))
                    .as(name)
                    .isTrue();
        }
    }

    interface First {
        sealed interface Order {}

        record Job(String name, Size size) implements Order {}

        enum Size {
            LARGE
        }
    }

    interface Renamed {
        sealed interface Request {}

        @JsonTypeName("Job")
        record Task(
                @JsonProperty("size") Weight weight,
                @JsonProperty("name") String title) implements Request {}

        enum Weight {
            @JsonProperty("LARGE")
            BIG,
            HUGE
        }
    }

    interface Later {
        sealed interface LaterOrder {}

        record Job(
                Optional<String> owner,
                String name,
                First.Size size,
                int attempts,
                boolean isUrgent,
                double share,
                String note,
                Long limit,
                OptionalLong due,
                @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> tags)
                implements LaterOrder, TypedRequest<LaterOrder, String> {
            public Job {
                tags = tags == null ? List.of() : tags;
            }
        }
    }

    interface Careless {
        sealed interface OtherClass {}

        record Task(String name, First.Size size) implements OtherClass {}

        sealed interface OtherField {}

        record Job(String title, First.Size size) implements OtherField {}
    }

    record Chain(Chain next) {}

    @Override
    Sample<?> everything(boolean isReversed) {
        return sample(Everything.class, Everything.create(isReversed));
    }

    @Override
    Bytes pinned() {
        return Bytes.ofUtf8(Everything.PINNED);
    }

    @Override
    Sample<?> job() {
        return sample(First.Order.class, new First.Job("a", First.Size.LARGE));
    }

    @Override
    Sample<?> renamedJob() {
        return sample(Renamed.Request.class, new Renamed.Task(Renamed.Weight.BIG, "a"));
    }

    @Override
    Sample<?> laterJob(boolean hasOwner, int attempts) {
        Optional<String> owner = hasOwner ? Optional.of("") : Optional.empty();
        return sample(
                Later.LaterOrder.class,
                new Later.Job(
                        owner, "a", First.Size.LARGE, attempts, false, 0, null, null, OptionalLong.empty(), List.of()));
    }

    @Override
    Sample<?> jobWithANewConstant() {
        return sample(Renamed.Request.class, new Renamed.Task(Renamed.Weight.HUGE, "a"));
    }

    @Override
    Sample<?> nested(int depth) {
        Chain chain = null;
        for (int i = 0; i < depth; i++) {
            chain = new Chain(chain);
        }
        return sample(Chain.class, chain);
    }

    @Override
    Bytes nestedBytes(int depth) {
        return Bytes.ofUtf8("{\"next\":".repeat(depth - 1) + "{" + "}".repeat(depth));
    }

    @Test
    void aNewNameWithoutTheStoredOneFailsToDecode() {
        assertRefused(codec(Careless.OtherClass.class), job().bytes());
        assertRefused(codec(Careless.OtherField.class), job().bytes());
    }

    @Test
    void onlyASealedDeclaredTypeAddsTheNameOfTheClass() {
        assertText(sample(Circle.class, new Circle(1)), "{'radius':1}");
        assertText(sample(Shape.class, new Circle(1)), "{'@type':'Circle','radius':1}");
        assertText(sample(Color.class, Color.GREEN), "'GREEN'");
    }

    @Test
    void theRootKeepsItsTypeArguments() {
        assertText(
                new Sample<>(results(), new Ok<>(new Circle(1))),
                "{'@type':'Ok','value':{'@type':'Circle','radius':1}}");
    }

    record Pair<A, B>(A first, B second) {}

    record Holders(
            Pair<Shape, Set<Shape>> pair,
            Optional<Result<Shape>> optional,
            Map<String, Result<Shape>> map,
            EnumSet<Color> colors,
            SortedSet<Integer> numbers,
            Map<Renamed.Weight, Bytes> weights) {}

    @Test
    void containersKeepTheirTypeArguments() {
        Result<Shape> result = new Ok<>(new Circle(0));
        Holders holders = new Holders(
                new Pair<>(new Circle(0), Set.of(Color.RED, Color.GREEN)),
                Optional.of(result),
                Map.of("k", result),
                EnumSet.allOf(Color.class),
                new TreeSet<>(Set.of(9, 10)),
                Map.of(Renamed.Weight.BIG, Bytes.EMPTY));
        String ok = "{'@type':'Ok','value':{'@type':'Circle'}}";

        assertText(
                sample(Holders.class, holders),
                "{'colors':['GREEN','RED'],'map':{'k':" + ok + "},'numbers':[10,9],'optional':" + ok
                        + ",'pair':{'first':{'@type':'Circle'},'second':[['Color','GREEN'],['Color','RED']]},'weights':{'LARGE':''}}");
    }

    record Names(boolean isOpen, int getCount, int xPos, String eTag, char mark) {
        Names(String eTag) {
            this(true, 1, 2, eTag, (char) 0);
        }
    }

    @Test
    void aFieldIsStoredUnderItsExactName() {
        assertText(sample(Names.class, new Names("e")), "{'eTag':'e','getCount':1,'isOpen':true,'xPos':2}");
    }

    @Test
    void aReplacementCharacterIsNoSignOfDamage() {
        assertText(sample(Names.class, new Names("\uFFFD")), "{'eTag':'\uFFFD','getCount':1,'isOpen':true,'xPos':2}");
    }

    @Test
    void takesSettings() {
        assertThatThrownBy(() -> codec(Link.class)).hasMessageContaining("give it a serializer");
        assertText(new Sample<>(customized(), new Link(URI.create("urn:a"))), "{'home_page':'urn:a'}");
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, property = "kind")
    @JsonSubTypes(@JsonSubTypes.Type(value = Listed.class, name = "listed"))
    sealed interface Annotated {}

    @JsonIgnoreProperties("removed")
    record Listed(@JsonProperty(required = true) int count) implements Annotated {}

    @JsonInclude(JsonInclude.Include.ALWAYS)
    record Verbose(int count, String note) {}

    @Test
    void annotationsOverrideTheDefaults() {
        assertText(sample(Annotated.class, new Listed(0)), "{'count':0,'kind':'listed'}");
        assertText(sample(Verbose.class, new Verbose(0, null)), "{'count':0,'note':null}");
        assertThat(codec(Annotated.class).decode(json("{'kind':'listed','count':1,'removed':2}")))
                .isEqualTo(new Listed(1));
    }

    @JsonInclude(JsonInclude.Include.NON_NULL)
    record Terse(
            String name,
            int count,
            Optional<String> owner,
            @JsonInclude(JsonInclude.Include.NON_NULL) boolean isUrgent) {}

    @Test
    void newFieldsChangeNoByteIfAnAnnotationLeavesOutOnlyNull() {
        assertText(sample(Terse.class, new Terse("a", 0, Optional.empty(), false)), "{'name':'a'}");
    }

    record Labels(
            @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> list,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) Set<Shape> set,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) EnumSet<Color> colors,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, Long> map,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) String text) {}

    @Test
    void aFieldThatIsLeftOutIfEmptyComesBackEmpty() {
        Labels empty = new Labels(List.of(), Set.of(), EnumSet.noneOf(Color.class), Map.of(), "");

        assertText(sample(Labels.class, empty), "{}");
    }

    static final class Tagged {
        @JsonInclude(JsonInclude.Include.NON_EMPTY)
        public final List<String> tags;

        private final List<String> notes;

        @JsonCreator
        Tagged(@JsonProperty("tags") List<String> tags, @JsonProperty("notes") List<String> notes) {
            this.tags = tags;
            this.notes = notes;
        }

        @JsonInclude(JsonInclude.Include.NON_EMPTY)
        public List<String> getNotes() {
            return notes;
        }
    }

    @Test
    void anEmptyFieldOfAClassComesBackEmpty() {
        Codec<Tagged> codec = codec(Tagged.class);
        Tagged copy = codec.decode(codec.encode(new Tagged(List.of(), List.of())));

        assertThat(copy.tags).isEmpty();
        assertThat(copy.getNotes()).isEmpty();
    }

    record Payments(Set<Payment> all, long fee) {}

    @Test
    void writesOnlyTheEmptyFieldsThatADefaultWouldReplace() {
        assertText(sample(Payment.class, Payment.FREE), "{'fee':0}");
        assertText(sample(Payment.class, new Payment(20, 0, false)), "{'fee':20,'tax':0}");
        assertText(
                sample(Payments.class, new Payments(Set.of(Payment.FREE, new Payment(150, 15, false)), 0)),
                "{'all':[{'fee':0},{'fee':150,'tax':15}]}");
    }

    @Test
    void defaultsKeepTheStoredBytesAndTheirMeaning() {
        assertText(sample(Payment.class, new Payment(5, 0, false)), "{'fee':5}");
        assertThat(codec(Payment.class).decode(json("{}"))).isEqualTo(new Payment(150, 15, false));
    }

    record Retry(int attempts, int delay) {
        Retry {
            attempts = attempts == 0 ? 3 : attempts;
        }
    }

    @Test
    void aDefaultInACompactConstructorNeedsNoEmptyField() {
        assertText(sample(Retry.class, new Retry(0, 0)), "{'attempts':3}");
    }

    record Doubled(int count) {
        Doubled {
            count *= 2;
        }
    }

    @Test
    void warnsOnceOfAConstructorThatChangesAStoredValue() {
        var lines = new ListAppender<ILoggingEvent>();
        lines.start();
        var logger = (Logger) LoggerFactory.getLogger(Codec.class);
        logger.setLevel(Level.WARN);
        logger.addAppender(lines);
        try {
            Codec<Doubled> codec = codec(Doubled.class);
            assertThat(codec.encode(new Doubled(1))).isEqualTo(json("{'count':2}"));
            assertThat(codec.encode(new Doubled(2))).isEqualTo(json("{'count':4}"));
            assertThat(everything(false).bytes()).isEqualTo(pinned());
        } finally {
            logger.detachAppender(lines);
            logger.setLevel(null);
        }
        assertThat(lines.list).singleElement().asString().contains("Doubled does not come back");
    }

    record Invoice(Doubled copies, Payment payment) {}

    @Test
    void aLossyPartDoesNotLetDefaultsIntoTheOtherParts() {
        assertThat(codec(Invoice.class).encode(new Invoice(new Doubled(1), Payment.FREE)))
                .isEqualTo(json("{'copies':{'count':2},'payment':{'fee':0}}"));
    }

    static final class Blocked {
        static final Blocked INSTANCE = new Blocked();

        private Blocked() {}
    }

    @Test
    void aSingletonComesBackAsItself() {
        assertText(sample(Blocked.class, Blocked.INSTANCE), "{}");
        assertRefused(codec(Blocked.class), json("{'unknown':1}"));
    }

    @Test
    void theLegacyEncodingRepeatsTheOutcomesOfOlderBuilds() {
        Bytes free = LegacyEncoding.call(() -> codec(Payment.class).encode(Payment.FREE));
        Blocked copy = LegacyEncoding.call(() -> codec(Blocked.class).decode(json("{}")));

        assertThat(free).isEqualTo(json("{}"));
        assertThat(copy).isNotSameAs(Blocked.INSTANCE);
    }

    record Ranking(SortedSet<String> names, SortedMap<String, Long> scores, Queue<String> waiting) {}

    @Test
    void refusesAnOrderThatWouldNotComeBack() {
        Codec<Ranking> codec = codec(Ranking.class);
        for (Ranking ranking : List.of(
                new Ranking(new TreeSet<>(String.CASE_INSENSITIVE_ORDER), null, null),
                new Ranking(null, new TreeMap<>(Map.of("a", 1L, "b", 2L)).descendingMap(), null),
                new Ranking(null, null, new PriorityQueue<>(List.of("a"))))) {
            assertThatThrownBy(() -> codec.encode(ranking))
                    .isInstanceOf(CodecException.class)
                    .hasMessageContaining("would lose its order");
        }
        assertText(
                new Sample<>(codec, new Ranking(new TreeSet<String>(Comparator.naturalOrder()), new TreeMap<>(), null)),
                "{'names':[],'scores':{}}");
    }

    @Test
    void writesNoKeyThatItCannotRead() {
        Codec<Bag> codec = codec(Bag.class);
        for (String half : List.of("a\ud83d", "\ude00a")) {
            assertThatThrownBy(() -> codec.encode(new Bag(null, null, Map.of(half, 1))))
                    .isInstanceOf(CodecException.class);
        }
        assertText(
                new Sample<>(codec, new Bag(null, null, Map.of("\ud83d\ude00", 1))), "{'counts':{'\ud83d\ude00':1}}");
    }

    @Test
    void onlyTheCauseHasTheWordsOfTheParser() {
        assertThatThrownBy(() -> codec(Bag.class).decode(json("{'cuonts':{}}")))
                .isInstanceOf(CodecException.class)
                .satisfies(thrown -> assertThat(thrown)
                        .hasMessage(thrown.getCause().getClass().getName()))
                .cause()
                .hasMessageContaining("cuonts");
    }

    record Share(@JsonValue double value) {}

    @Test
    void writesNoWrapperThatItCannotRead() {
        for (Sample<?> sample : List.of(
                sample(Share.class, new Share(Double.NaN)),
                sample(Share.class, new Share(Double.NEGATIVE_INFINITY)),
                sample(Everything.Id.class, new Everything.Id(null)))) {
            assertThatThrownBy(sample::bytes).isInstanceOf(CodecException.class);
        }
    }

    @JsonInclude(JsonInclude.Include.NON_NULL)
    record Needed(@JsonProperty(required = true) String owner) {}

    @Test
    void aRequiredFieldIsAlwaysWritten() {
        assertText(sample(Needed.class, new Needed(null)), "{'owner':null}");
    }

    record Keys(Map<Long, String> numbers, Map<Byte, String> bytes, Map<UUID, String> ids) {}

    @Test
    void noKeyOverwritesAnother() {
        Codec<Keys> codec = codec(Keys.class);

        assertRefused(codec, json("{'numbers':{'1':'a','01':'b'}}"));
        assertRefused(codec, json("{'bytes':{'-1':'a','255':'b'}}"));
        assertRefused(codec, json("{'ids':{'ffffffff-1-1-1-1':'a','fffffffff-1-1-1-1':'b'}}"));
        assertText(
                new Sample<>(codec, new Keys(Map.of(-1L, "a"), Map.of((byte) -1, "b"), null)),
                "{'bytes':{'-1':'b'},'numbers':{'-1':'a'}}");
    }

    record Checked(int count) {
        Checked {
            if (count < 0) {
                throw new AssertionError("negative");
            } else if (count > 0) {
                throw new OutOfMemoryError("only on this replica");
            }
        }
    }

    @Test
    void aFailedAssertionIsARefusalButALackOfMemoryIsNot() {
        Codec<Checked> codec = codec(Checked.class);

        assertRefused(codec, json("{'count':-1}"));
        assertThatThrownBy(() -> codec.decode(json("{'count':1}"))).isInstanceOf(OutOfMemoryError.class);
    }

    static final class Blob {
        public final byte[] data;

        @JsonCreator
        Blob(@JsonProperty("data") byte[] data) {
            this.data = data;
        }
    }

    @Test
    void storesAFinalClassWithACreatorAndAnArray() {
        Codec<Blob> codec = codec(Blob.class);

        assertThat(codec.encode(new Blob(new byte[] {-5, -1}))).isEqualTo(json("{'data':'+/8='}"));
        assertThat(codec.decode(json("{'data':'+/8='}")).data).containsExactly(-5, -1);
    }

    record Bag(Set<Color> colors, Set<String> names, Map<String, Integer> counts) {}

    @Test
    void decodedSetsAndMapsHaveTheOrderOfTheBytes() {
        Bag bag = codec(Bag.class)
                .decode(json("{'colors':['GREEN','RED'],'names':['aa','b','p'],'counts':{'aa':1,'b':1,'p':1}}"));

        assertThat(bag.names()).containsExactly("aa", "b", "p");
        assertThat(bag.counts().keySet()).containsExactly("aa", "b", "p");
        assertThat(bag.colors()).containsExactly(Color.GREEN, Color.RED);
    }

    @Test
    void readsLongNamesAndNamesWithEqualHashes() {
        Map<String, Integer> counts = new HashMap<>(Map.of("k".repeat(60_000), 1));
        IntStream.range(0, 2_048)
                .mapToObj(i ->
                        Integer.toBinaryString(i + 2_048).replace("0", "Ab").replace("1", "BA"))
                .forEach(name -> counts.put(name, 1));
        Sample<Bag> bag = sample(Bag.class, new Bag(null, null, counts));

        assertThat(bag.codec().decode(bag.bytes())).isEqualTo(bag.value());
    }

    record Line(String name, int count, Color color, BigDecimal price, BigInteger total) {}

    @Test
    void readsJsonAsPeopleWriteIt() {
        assertThat(codec(Line.class).decode(json(" {\r\n 'price': 1.50, 'total': 7, 'name': null, 'count': 0 }\n")))
                .isEqualTo(new Line(null, 0, null, new BigDecimal("1.50"), BigInteger.valueOf(7)));
        assertThat(codec(Shape.class).decode(json("{'radius':1,'@type':'Circle'}")))
                .isEqualTo(new Circle(1));
    }

    @Test
    void guessesNothing() {
        Codec<Line> codec = codec(Line.class);
        for (String input : List.of(
                "",
                "null",
                "[]",
                "{}{}",
                "{'count':1,'count':2}",
                "{'count':1.5}",
                "{'count':'1'}",
                "{'count':3000000000}",
                "{'name':1}",
                "{'color':0}",
                "{'color':'0'}",
                "{'color':'green'}",
                "{'price':true}",
                "{'price':1e999999999}",
                "{'price':'1e-999999999'}",
                "{'total':'" + "9".repeat(100_000) + "'}")) {
            assertRefused(codec, json(input));
            AnyInput.check(json(input), input.length(), CodecException.class, codec::decode);
        }
        assertRefused(codec, Bytes.concat(List.of(json("{'name':'"), Bytes.of((byte) 0xff), json("'}"))));
        assertRefused(codec(Shape.class), json("{'radius':1}"));
        assertRefused(codec(Shape.class), json("{'@type':'java.lang.String'}"));
        assertThatThrownBy(() -> codec.encode(new Line("", 0, null, new BigDecimal("1e1001"), null)))
                .isInstanceOf(CodecException.class);
    }

    @Test
    void refusesTypesThatWouldNotComeBack() {
        assertThat(Unstorable.REASONS)
                .allSatisfy((type, reason) -> assertThatThrownBy(() -> codec(type), type.getName())
                        .isInstanceOf(IllegalArgumentException.class)
                        .hasMessageStartingWith("cannot store " + type.getSimpleName())
                        .hasMessageContaining(reason));
    }

    private <T> Sample<T> sample(Class<T> type, T value) {
        return new Sample<>(codec(type), value);
    }

    private static void assertText(Sample<?> sample, String text) {
        assertThat(sample.bytes().toUtf8()).isEqualTo(json(text).toUtf8());
        assertThat((Object) sample.codec().decode(json(text))).isEqualTo(sample.value());
    }

    private static Bytes json(String text) {
        return Bytes.ofUtf8(text.replace('\'', '"'));
    }
}
