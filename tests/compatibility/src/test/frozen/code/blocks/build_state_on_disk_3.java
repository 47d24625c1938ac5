import io.consenso.*;
import io.consenso.jackson2.Jackson2Codec;
import io.consenso.storage.rocksdb.state.*;
import java.util.Optional;

class Payments extends RocksStateMachine<Payments.Change, Bytes, Long, Bytes> {
    sealed interface Change { String key(); String account(); long cents(); }
    record Deposit(String key, String account, long cents) implements Change {}
    record Pay(String key, String account, long cents) implements Change {}

    static final Schema<Change, Bytes, Long, Bytes> SCHEMA = Schema.of(Jackson2Codec.of(Change.class), Codec.LONG);
    static final Table<String, Long> BALANCES = Table.of("balances", String.class, Codec.LONG);

    Payments() { super(SCHEMA, BALANCES); }

    @Override protected Optional<String> idempotencyKey(Change change, int version) { return Optional.of(change.key()); }

    @Override protected Long apply(Change change, Tables tables, CommandContext<Change, Bytes> context) {
        if (change.cents() < 1) throw new ConsensusException.Rejected("BAD_AMOUNT", "move at least one cent");
        long before = tables.get(BALANCES, change.account()).orElse(0L);
        long after = Math.addExact(before, change instanceof Pay ? -change.cents() : change.cents());
        if (after < 0) throw new ConsensusException.Rejected("DECLINED", "the account has too little money");
        tables.put(BALANCES, change.account(), after);
        return after;
    }
}
