package io.consenso.examples.spring;

import guides.Local;
import io.consenso.*;
import io.consenso.spring.integration.*;
import java.time.*;
import java.util.concurrent.TimeUnit;
import net.javacrumbs.shedlock.core.*;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.event.EventListener;
import org.springframework.integration.leader.event.*;

/** Runs the starter as a member with a fixed list, and then with the autopilot on the same data. */
@SpringBootApplication
public class Application {
    interface Store {
        void write(long token);
    }

    @Autowired TypedGroup<Long, Bytes, Long, Bytes> stock;
    @Autowired ConsensoLockRegistry registry;
    @Autowired LockProvider provider;

    volatile boolean isImporting;

    // block spring-integration-3

    public static void main(String[] args) throws Exception {
        String members = "one=127.0.0.1:" + Local.freePort();
        for (String list : new String[] {"members", "autopilot.members"}) {
            try (var context = new SpringApplicationBuilder(Application.class).run(
                    "--spring.main.banner-mode=off",
                    "--logging.config=" + System.getProperty("logback.configurationFile"),
                    "--consenso.id=one",
                    "--consenso." + list + "=" + members,
                    "--consenso.data=shop",
                    "--consenso.engine=paxos",
                    "--consenso.request-timeout=2m",
                    "--consenso.leader.roles=import")) {
                context.getBean(Application.class).use(list);
            }
        }
    }

    void use(String list) throws Exception {
        Local.await("the role is granted", () -> isImporting);
        System.out.println("with " + list + ", left: " + stock.propose(10L).get());
        Store store = token -> System.out.println("has a token: " + (token > 0));
        // block spring-integration-2
        var job = new LockConfiguration(Instant.now(), "job", Duration.ofHours(1), Duration.ZERO);
        System.out.println("gets the job: " + provider.lock(job).isPresent());
    }
}
