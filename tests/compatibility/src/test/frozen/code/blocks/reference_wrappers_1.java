import io.consenso.*;
import io.consenso.forwarding.ForwardingState;
import java.util.concurrent.atomic.LongAdder;

class Counted extends ForwardingState {
    final LongAdder commands = new LongAdder();

    Counted(StateMachine machine) { super(machine); }

    @Override public Bytes apply(Command command) {
        commands.increment();
        return super.apply(command);
    }
}
