import static org.assertj.core.api.Assertions.*;

import com.fasterxml.jackson.annotation.*;
import io.consenso.*;
import io.consenso.jackson2.Jackson2Codec;
import io.consenso.raft.Raft;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.storage.rocksdb.state.*;
import io.consenso.testkit.trial.*;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
