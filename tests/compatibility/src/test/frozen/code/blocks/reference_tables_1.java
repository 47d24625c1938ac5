import io.consenso.Codec;
import io.consenso.storage.rocksdb.state.*;

class Payroll {
    static final Table<String, Long> SALARIES = Table.of("salaries", String.class, Codec.LONG);
    static final TableIndex<Long, String, Long> BY_SALARY = SALARIES.index("by-salary", Long.class, salary -> salary);

    static void raise(Tables tables) {
        tables.scan(BY_SALARY.all().below(25_000L).skipLaterWrites())
                .forEach(row -> tables.put(SALARIES, row.getKey(), row.getValue() * 11 / 10));
    }
}
