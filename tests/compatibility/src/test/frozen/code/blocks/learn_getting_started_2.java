import io.consenso.raft.Raft;
import io.consenso.testkit.trial.Trial;
import org.junit.jupiter.api.Test;

class CounterTest {
    @Test
    void survivesEveryFault() {
        Trial.of(Raft.engine(), Counter::new).run(20);
    }
}
