import io.consenso.*;
import io.consenso.jackson2.Jackson2Codec;
import io.consenso.storage.rocksdb.state.*;
import java.util.*;

abstract class Mailbox extends RocksStateMachine<String, Bytes, String, Bytes> {
    record Mail(String id, String queue, boolean isSent) {}

    static final Table<Long, Mail> MAILS = Table.of("mails", Long.class, Jackson2Codec.of(Mail.class));
    static final TableIndex<String, Long, Mail> BY_ID = MAILS.index("by-id", String.class, Mail::id).unique();
    static final TableIndex<String, Long, Mail> UNSENT =
            MAILS.index("unsent", String.class, Mail::queue).onlyIf(mail -> !mail.isSent());

    Mailbox() { super(Schema.of(Codec.UTF8, Codec.UTF8), List.of(MAILS), List.of(BY_ID, UNSENT)); }

    static Optional<Mail> find(TableReader tables, String id) { return tables.get(BY_ID, id); }

    static Optional<Map.Entry<Long, Mail>> next(TableReader tables, String queue) {
        return tables.scan(UNSENT.where(queue)).findFirst();
    }
}
