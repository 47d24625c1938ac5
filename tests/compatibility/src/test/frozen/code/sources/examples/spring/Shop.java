// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package documented.examples.spring;

import io.consenso.*;
import java.util.concurrent.*;
import java.util.concurrent.locks.Lock;
import net.javacrumbs.shedlock.spring.annotation.*;
import org.slf4j.*;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.http.ResponseEntity;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.scheduling.annotation.*;
import org.springframework.web.bind.annotation.*;

@SpringBootApplication
@EnableScheduling
@EnableSchedulerLock(defaultLockAtMostFor = "10s")
@RestController
public class Shop {
    private static final Logger LOG = LoggerFactory.getLogger(Shop.class);
    private final TypedGroup<Long, ?, Long, ?> stock;
    private final LockRegistry locks;

    Shop(TypedGroup<Long, ?, Long, ?> stock, LockRegistry locks) {
        this.stock = stock;
        this.locks = locks;
    }

    public static void main(String[] args) {
        SpringApplication.run(Shop.class, args);
    }

    @PostMapping("/orders")
    public CompletableFuture<Long> order(@RequestParam long count) {
        return stock.propose(count);
    }

    @GetMapping("/stock")
    public CompletableFuture<Long> left() {
        return stock.query();
    }

    @Scheduled(cron = "${report.cron:*/5 * * * * *}")
    @SchedulerLock(name = "report", lockAtLeastFor = "2s")
    public void report() throws InterruptedException {
        work("report");
    }

    @PostMapping("/export")
    public ResponseEntity<String> export() throws InterruptedException {
        Lock lock = locks.obtain("export");
        if (!lock.tryLock(1, TimeUnit.MINUTES))
            return ResponseEntity.status(503).body("try again later");
        try {
            work("export");
            return ResponseEntity.ok("exported");
        } finally {
            lock.unlock();
        }
    }

    @ExceptionHandler
    public ResponseEntity<String> failed(ConsensusException e) {
        return ResponseEntity.status(e instanceof ConsensusException.Rejected ? 409 : 503)
                .body(e.getMessage());
    }

    private static void work(String name) throws InterruptedException {
        LOG.info("{} begins", name);
        Thread.sleep(1000);
        LOG.info("{} ends", name);
    }
}
