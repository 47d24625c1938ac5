package jobs;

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

/** Records a sample of the job queue, and converts its table on a node. */
public class Changes extends Local {
    // block change-your-application-2

    // block change-your-application-14

    public static void main(String[] args) throws Exception {
        System.setProperty("release", "2.0");
        new Changes().recordsARelease();
        new Changes().readsAllReleases();

        try (Node node = node("jobs")) {
            try (Replica old = node.replica("jobs").engine(Raft.engine()).stateMachine(new ReleasedJobQueue()).start()) {
                ready(old).typed(ReleasedJobQueue.SCHEMA).submit(new Add("mail", "hello")).get();
            }
            Replica.Builder held =
            // block change-your-application-16
            try (Replica replica = ready(held.engine(Raft.engine()).stateMachine(new JobQueue()).start())) {
                System.out.println(replica.typed(JobQueue.SCHEMA).ask(new Find(1)).get().payload()
                        + " is read in version " + replica.status().version().application());
                replica.admin().raiseVersion().get();
                await("the migration has ended", () -> replica.status().version().application() == 2);
                replica.checkpoint().get();
            }
            Replica.Builder cleaned =
            // block change-your-application-17
            Replica replica = ready(cleaned.engine(Raft.engine()).stateMachine(new JobQueue()).start());
            System.out.println(replica.typed(JobQueue.SCHEMA).submit(new Take("mail")).get().payload() + " is taken in version 2");
        }
    }
}
