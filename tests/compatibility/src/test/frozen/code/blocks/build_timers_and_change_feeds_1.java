import io.consenso.*;
import java.io.*;

/** Reserves a seat for ten minutes. */
class Seat extends TypedStateMachine<String, String, String, String> {
    static final Schema<String, String, String, String> SCHEMA =
            Schema.of(Codec.UTF8, Codec.UTF8).withQueries(Codec.UTF8).withEvents(Codec.UTF8);

    private String state = "free";
    private long deadline;

    Seat() {
        super(SCHEMA);
    }

    @Override
    protected String apply(String command, CommandContext<String, String> context) {
        switch (state + ": " + command) {
            case "free: reserve" -> {
                deadline = context.timeMillis() + 600_000;
                context.schedule("reservation", deadline, "expire");
                state = "reserved";
            }
            case "reserved: pay" -> {
                if (context.timeMillis() >= deadline) throw new ConsensusException.Rejected("the reservation has expired");
                context.cancel("reservation");
                state = "sold";
            }
            case "reserved: expire" -> state = "free";
            default -> throw new ConsensusException.Rejected("the seat is " + state);
        }
        context.emit(state);
        return state;
    }

    @Override
    protected String answer(String query) {
        return state;
    }

    @Override
    public Snapshot snapshot() {
        return Bytes.ofUtf8(state + " " + deadline)::writeTo;
    }

    @Override
    public void restore(InputStream in) throws IOException {
        String[] fields = Bytes.readFrom(in).toUtf8().split(" ");
        state = fields[0];
        deadline = Long.parseLong(fields[1]);
    }
}
