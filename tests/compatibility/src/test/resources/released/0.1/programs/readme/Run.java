package readme;

import io.consenso.raft.Raft;
import io.consenso.testkit.trial.Trial;
import java.io.*;
import java.util.*;
import java.util.concurrent.*;

public class Run {
    public static void main(String[] args) throws Exception {
        counters("raft");
        counters("paxos");
        // block README-3
        System.out.println("the counter passed its trial");
    }

    /** Runs three members, whose input ends when all have printed their line. Prints the sums in order. */
    static void counters(String engine) throws Exception {
        CountDownLatch printed = new CountDownLatch(3);
        System.setIn(new InputStream() {
            @Override
            public int read() throws IOException {
                printed.countDown();
                try {
                    printed.await();
                    return -1;
                } catch (InterruptedException e) {
                    throw new InterruptedIOException();
                }
            }
        });
        PrintStream out = System.out;
        ByteArrayOutputStream lines = new ByteArrayOutputStream();
        System.setOut(new PrintStream(lines));
        ExecutorService threads = Executors.newCachedThreadPool();
        CompletionService<Object> members = new ExecutorCompletionService<>(threads);
        for (String name : List.of("a", "b", "c")) {
            members.submit(() -> {
                Counter.main(new String[] {name, engine});
                return name;
            });
        }
        for (int i = 0; i < 3; i++) {
            members.take().get();
        }
        threads.shutdown();
        System.setOut(out);
        out.println(engine + " " + lines.toString().lines().map(line -> line.substring(2)).sorted().toList());
    }
}
