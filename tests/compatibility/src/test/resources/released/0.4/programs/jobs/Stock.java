package jobs;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;

/** The second build of an application. The first one knows only "sell" and writes only the number of pieces. */
final class Stock implements StateMachine {
    private int version = 1;
    private long pieces = 100;
    private long returned;

    @Override
    public Bytes apply(Command command) {
        switch (command.payload().toUtf8()) {
            case "sell" -> pieces--;
            case "return" -> returned++; // new in version 2
            default -> throw new IllegalArgumentException("unknown command");
        }
        return Bytes.ofLong(pieces);
    }

    // block change-your-application-11

    @Override
    public Bytes query(Bytes query) {
        return Bytes.ofLong(returned);
    }
}
