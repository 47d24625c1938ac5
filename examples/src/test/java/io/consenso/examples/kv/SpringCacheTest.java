// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv;

import static io.consenso.examples.kv.ClusterNodes.HOST;
import static io.consenso.examples.kv.ClusterNodes.IDS;
import static io.consenso.examples.kv.ClusterNodes.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.data.redis.cache.RedisCacheConfiguration;
import org.springframework.data.redis.cache.RedisCacheManager;
import org.springframework.data.redis.cache.RedisCacheWriter;
import org.springframework.data.redis.connection.RedisClusterConfiguration;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.jedis.JedisConnectionFactory;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.data.redis.core.StringRedisTemplate;

/** Uses three nodes as the cache of a Spring application. */
@Tag("process")
class SpringCacheTest {
    private static final Duration LASTING = Duration.ofHours(1);

    @TempDir
    Path data;

    /** Each call that misses the cache returns the next number. */
    static class Prices {
        private int calls;

        @Cacheable("lasting")
        public int lasting(String item) {
            return ++calls;
        }

        @Cacheable("brief")
        public int brief(String item) {
            return ++calls;
        }

        @CacheEvict(cacheNames = "lasting", allEntries = true)
        public void clear() {}
    }

    @EnableCaching
    static class Caches {
        @Bean
        RedisCacheManager caches(RedisConnectionFactory connections) {
            RedisCacheConfiguration usual = RedisCacheConfiguration.defaultCacheConfig();
            return RedisCacheManager.builder(RedisCacheWriter.create(connections, writer -> writer.immediateWrites()))
                    .cacheDefaults(usual.entryTtl(LASTING))
                    .withCacheConfiguration("brief", usual.entryTtl(Duration.ofMillis(50)))
                    .build();
        }
    }

    @Test
    void oneGroup() throws IOException, InterruptedException {
        try (ClusterNodes nodes = new ClusterNodes(data)) {
            nodes.want(IDS);
            for (String id : IDS) {
                nodes.start(id);
            }
            await("ready nodes", () -> IDS.stream().allMatch(id -> nodes.status(id, "ready") == 200));
            useCache(new LettuceConnectionFactory(HOST, nodes.port("a")));
            useCache(new JedisConnectionFactory(new RedisStandaloneConfiguration(HOST, nodes.port("b"))));
        }
    }

    @Test
    void partitions() throws IOException, InterruptedException {
        try (ClusterNodes nodes = new ClusterNodes(data, "--partitions=3")) {
            nodes.startAll();
            var cluster = new RedisClusterConfiguration(List.of(HOST + ":" + nodes.port("a")));
            useCache(new LettuceConnectionFactory(cluster));
        }
    }

    private static void useCache(RedisConnectionFactory connections) throws InterruptedException {
        try (var context = new AnnotationConfigApplicationContext()) {
            context.registerBean(RedisConnectionFactory.class, () -> connections);
            context.register(Caches.class, Prices.class);
            context.refresh();
            Prices prices = context.getBean(Prices.class);
            StringRedisTemplate redis = new StringRedisTemplate(connections);

            assertThat(prices.lasting("tea")).isOne();
            assertThat(prices.lasting("tea")).isOne();
            assertThat(redis.getExpire("lasting::tea")).isBetween(1L, LASTING.toSeconds());
            prices.clear();
            assertThat(redis.hasKey("lasting::tea")).isFalse();

            int first = prices.brief("tea");
            await("the expiry", () -> prices.brief("tea") != first);
        }
    }
}
