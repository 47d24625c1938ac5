import io.consenso.*;
import io.consenso.storage.rocksdb.state.*;
import java.time.Instant;

class Sensors {
    record Reading(String sensor, Instant time) {}

    static final Table<Reading, Long> READINGS = Table.of("readings", Reading.class, Codec.LONG);

    static RowPage<Reading, Long> newestFirst(TableReader tables, Instant since, String token) {
        return tables.page(READINGS.where("boiler").atLeast(since).descending(), 100, token);
    }

    static void forget(Tables tables, Instant before) {
        tables.deleteRange(READINGS.where("boiler").below(before));
    }
}
