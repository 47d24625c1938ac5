import io.consenso.storage.rocksdb.state.*;

class LargeInventory extends Inventory {
    @Override protected void prefetch(Change change, TablePrefetcher rows) {
        rows.get(STOCK, change.article());
    }
}
