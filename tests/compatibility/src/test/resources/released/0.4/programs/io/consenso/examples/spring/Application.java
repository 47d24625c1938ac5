package io.consenso.examples.spring;

import guides.Local;
import io.consenso.*;
import io.consenso.partitions.*;
import java.io.*;
import java.util.stream.Stream;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.*;

/** Runs the starter with one state machine, and then with partitions. */
public class Application {
    static class Tally extends SimpleStateMachine<Long, Long> {
        private long sum;

        Tally() { super(Codec.LONG, Codec.LONG); }

        @Override protected Long apply(Long amount) { return sum += amount; }
        @Override public Snapshot snapshot() { return Bytes.ofLong(sum)::writeTo; }
        @Override public void restore(InputStream in) throws IOException { sum = Bytes.readFrom(in).toLong(); }
    }

    @EnableAutoConfiguration
    @Import(Stock.class)
    static class Shop {
        final TypedGroup<Long, ?, Long, ?> stock;

        Shop(TypedGroup<Long, ?, Long, ?> stock) { this.stock = stock; }
    }

    @EnableAutoConfiguration
    static class Divided {
        // block spring-boot-4
    }

    public static void main(String[] args) throws Exception {
        try (var context = run(Shop.class, "--consenso.data=shop", "--consenso.engine=paxos")) {
            System.out.println("with a state machine, left: " + context.getBean(Shop.class).stock.propose(10L).get());
        }
        try (var context = run(Divided.class, "--consenso.data=divided", "--consenso.partitions=4", "--consenso.copies=1")) {
            PartitionCalls orders = context.getBean(PartitionCalls.class);
            System.out.println("with partitions, tally: " + orders.of("ada").propose(Bytes.ofLong(5)).get().toLong()
                    + " in " + orders.placement().get().partitions().size());
        }
    }

    static ConfigurableApplicationContext run(Class<?> application, String... settings) {
        String[] common = {
                "--spring.main.banner-mode=off",
                "--logging.config=" + System.getProperty("logback.configurationFile"),
                "--consenso.id=one",
                "--consenso.members=one=127.0.0.1:" + Local.freePort(),
                "--consenso.request-timeout=2m"};
        return new SpringApplicationBuilder(application)
                .run(Stream.of(common, settings).flatMap(Stream::of).toArray(String[]::new));
    }
}
