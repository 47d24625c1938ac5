import io.consenso.*;
import io.consenso.jackson2.Jackson2Codec;
import java.io.*;

class Tickets extends SimpleStateMachine<Tickets.Order, Tickets.Receipt> {
    record Order(int count) {}
    record Receipt(long left) {}

    static final Schema<Order, ?, Receipt, ?> SCHEMA =
            Schema.of(Jackson2Codec.of(Order.class), Jackson2Codec.of(Receipt.class));

    private long left = 500;

    Tickets() { super(SCHEMA); }

    @Override protected Receipt apply(Order order) {
        if (order.count() < 1) throw new ConsensusException.Rejected("order at least one");
        if (order.count() > left) throw new ConsensusException.Rejected("SOLD_OUT", left + " are left");
        return new Receipt(left -= order.count());
    }

    @Override protected Receipt answer() { return new Receipt(left); }
    @Override public Snapshot snapshot() { return Bytes.ofLong(left)::writeTo; }
    @Override public void restore(InputStream in) throws IOException { left = Bytes.readFrom(in).toLong(); }
}
