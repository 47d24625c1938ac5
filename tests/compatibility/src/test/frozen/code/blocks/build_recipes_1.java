import io.consenso.*;
import io.consenso.ConsensusException.Rejected;
import io.consenso.jackson2.Jackson2Codec;
import io.consenso.storage.rocksdb.state.*;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
