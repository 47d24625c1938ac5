import io.consenso.*;
import io.consenso.jackson2.Jackson2Codec;
import io.consenso.storage.rocksdb.state.*;

class Inventory extends RocksStateMachine<Inventory.Change, Inventory.Count, Long, Bytes> {
    sealed interface Change { String article(); int pieces(); }
    record Receive(String article, int pieces) implements Change {}
    record Ship(String article, int pieces) implements Change {}
    record Count(String article) {}

    static final Schema<Change, Count, Long, Bytes> SCHEMA =
            Schema.of(Jackson2Codec.of(Change.class), Codec.LONG).withQueries(Jackson2Codec.of(Count.class));
    static final Table<String, Long> STOCK = Table.of("stock", String.class, Codec.LONG);

    Inventory() { super(SCHEMA, STOCK); }

    @Override protected Long apply(Change change, Tables tables, CommandContext<Change, Bytes> context) {
        if (change.pieces() < 1) throw new ConsensusException.Rejected("move at least one piece");
        long before = tables.get(STOCK, change.article()).orElse(0L);
        long after = change instanceof Ship ? before - change.pieces() : before + change.pieces();
        if (after < 0) throw new ConsensusException.Rejected("TOO_FEW", before + " are in stock");
        tables.put(STOCK, change.article(), after);
        return after;
    }

    @Override protected Long answer(Count count, TableView view) {
        return view.get(STOCK, count.article()).orElse(0L);
    }
}
