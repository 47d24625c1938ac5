import io.consenso.*;
import io.consenso.jackson2.Jackson2Codec;

interface Jobs {
    sealed interface Change {}
    record Submit(String payload) implements Change, TypedRequest<Change, JobId> {}
    record Purge(long beforeMillis) implements Change, TypedRequest<Change, Purged> {}

    sealed interface Answer {}
    record JobId(long value) implements Answer {}
    record Purged(int count) implements Answer {}

    Schema<Change, ?, Answer, ?> SCHEMA = Schema.of(Jackson2Codec.of(Change.class), Jackson2Codec.of(Answer.class));
}
