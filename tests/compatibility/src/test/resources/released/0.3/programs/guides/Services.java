package guides;

import io.consenso.*;
import io.consenso.micrometer.*;
import io.consenso.raft.Raft;
import io.consenso.runtime.*;
import io.consenso.shedlock.*;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.*;
import java.util.*;
import net.javacrumbs.shedlock.core.*;

/** Uses ShedLock and Micrometer without Spring. */
public class Services extends Local {
    public static void main(String[] args) throws Exception {
        try (Node node = node("services", a, peers(a))) {
            Runnable report = () -> System.out.println("the report runs once");
            // block shedlock-2
            executor.executeWithLock(report, new LockConfiguration(Instant.now(), "report", atMost, atLeast));

            MeterRegistry registry = new SimpleMeterRegistry();
            // block monitoring-2
            // block monitoring-3
            // block monitoring-4
            System.out.println("ready: " + health.isReady() + ", spare: " + spare.getAsInt()
                    + ", voters: " + registry.get("consenso.voters").gauge().value()
                    + ", clients: " + registry.get("consenso.clients").gauge().value());
        }
    }
}
