package jobs;

import static org.assertj.core.api.Assertions.*;

import guides.Local;
import io.consenso.*;
import io.consenso.raft.Raft;
import io.consenso.runtime.*;
import io.consenso.storage.rocksdb.state.TableView;
import io.consenso.testkit.trial.*;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import jobs.JobQueue.*;
import jobs.ReleasedJobQueue.Add;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Checks the change of the job queue with the testkit, and then migrates it on a node. */
public class Changes extends Local {
    // block change-your-application-2

    // block change-your-application-13

    public static void main(String[] args) throws Exception {
        // block change-your-application-4
        // block change-your-application-5
        var engine = io.consenso.paxos.Paxos.engine();
        // block change-your-application-12
        System.setProperty("release", "2.0");
        new Changes().recordsARelease();
        new Changes().readsAllReleases();
        System.out.println("the queue passed its checks");

        try (Node node = node("jobs")) {
            try (Replica old = node.replica("jobs").engine(Raft.engine()).stateMachine(new ReleasedJobQueue()).start()) {
                ready(old).typed(ReleasedJobQueue.SCHEMA).submit(new Add("mail", "hello")).get();
            }
            Replica.Builder builder =
            // block change-your-application-14
            Replica replica = builder.engine(Raft.engine()).stateMachine(new JobQueue()).start();
            await("the migration has ended", () -> replica.status().version().application() == 2);
            var jobs = replica.typed(JobQueue.SCHEMA);
            jobs.submit(new Submit("mail", "urgent", 9), 2).get();
            // block change-your-application-7
            System.out.println(next.get().payload() + " is taken first");
            assertThat(jobs.submit(new Take("mail")).get().payload()).isEqualTo("hello");

            for (int start = 0; start < 2; start++) {
                try (Replica stock = node.replica("stock")
                        .options(ReplicaOptions.builder().version(2).build())
                        .engine(Raft.engine())
                        .stateMachine(new Stock())
                        .start()) {
                    await("the version has risen", () -> stock.status().version().application() == 2);
                    if (start == 0) {
                        stock.propose(Bytes.ofUtf8("return"), 2).get();
                        stock.checkpoint().get();
                    } else {
                        System.out.println("in the heap, returned: " + stock.query(Bytes.EMPTY).get().toLong());
                    }
                }
            }
        }
    }
}
