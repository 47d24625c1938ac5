// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;
import org.springframework.test.context.TestContextAnnotationUtils;

/** Marks the context of a test that has {@link InMemoryConsenso}. Only Spring's test framework loads this class. */
final class InMemoryContexts implements ContextCustomizerFactory {
    @Override
    public @Nullable ContextCustomizer createContextCustomizer(
            Class<?> testClass, List<ContextConfigurationAttributes> attributes) {
        InMemoryConsenso wanted = TestContextAnnotationUtils.findMergedAnnotation(testClass, InMemoryConsenso.class);
        return wanted == null ? null : new Marker(wanted.members());
    }

    /** Is part of the key under which the context is cached. */
    private record Marker(int members) implements ContextCustomizer {
        @Override
        public void customizeContext(ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
            context.getBeanFactory().registerSingleton(InMemoryCluster.BEAN, new InMemoryCluster(members));
        }
    }
}
