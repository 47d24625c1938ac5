// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package documented.examples.spring;

import io.consenso.spring.boot.InMemoryCluster;
import org.junit.jupiter.api.Test;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.test.context.TestContextManager;

/** Runs the test of the guide without Spring's extension for JUnit, which needs a newer JUnit than this module has. */
class SpringGuideTest {
    @Test
    void theShopPassesItsTest() throws Exception {
        var test = new TestContextManager(ShopTest.class).getTestContext();
        try (var beans = (ConfigurableApplicationContext) test.getApplicationContext()) {
            new ShopTest().keepsAnOrderWhenTheLeaderIsLost(beans.getBean(Shop.class), beans.getBean(InMemoryCluster.class));
        }
    }
}
