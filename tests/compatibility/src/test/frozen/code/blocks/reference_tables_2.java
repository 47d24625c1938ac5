import io.consenso.runtime.Replica;
import io.consenso.storage.rocksdb.state.TableView;
import java.util.concurrent.CompletableFuture;

class Reports {
    static CompletableFuture<Long> emptyShelves(Replica replica) {
        return replica.read(TableView.class, view ->
                view.scan(Inventory.STOCK.all()).filter(row -> row.getValue() == 0).count());
    }
}
