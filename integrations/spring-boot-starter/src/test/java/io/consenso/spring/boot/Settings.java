// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.env.PropertiesPropertySourceLoader;
import org.springframework.boot.env.PropertySourceLoader;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.ByteArrayResource;

/** Checks and binds settings with the code of a start, but starts nothing. */
final class Settings {
    private Settings() {}

    static PropertySource<?> yaml(String text) {
        return load(new YamlPropertySourceLoader(), text);
    }

    static PropertySource<?> properties(String text) {
        return load(new PropertiesPropertySourceLoader(), text);
    }

    private static PropertySource<?> load(PropertySourceLoader loader, String text) {
        try {
            return loader.load(text, new ByteArrayResource(text.getBytes(UTF_8)))
                    .getFirst();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Treats a doubtful setting as a new group does. */
    @SuppressWarnings("DoNotCallSuggester") // stands in for a new group
    static void refuse(StartFailure failure) {
        throw failure;
    }

    /** The first source overrides the others. */
    static ConsensoProperties bind(PropertySource<?>... sources) {
        ConfigurableEnvironment environment = new AbstractEnvironment() {};
        for (PropertySource<?> source : sources) {
            environment.getPropertySources().addLast(source);
        }
        ConfigurationPropertySources.attach(environment);
        GenericApplicationContext context = new GenericApplicationContext(new DefaultListableBeanFactory());
        context.setEnvironment(environment);
        Mode mode = ConsensoAutoConfiguration.consensoGroupBeans(context).mode();
        try {
            ConsensoProperties bound = Binder.get(environment)
                    .bindOrCreate(
                            "consenso",
                            Bindable.of(ConsensoProperties.class),
                            ConsensoAutoConfiguration.consensoBinding(context).apply(BindHandler.DEFAULT));
            mode.requireAllowed(environment, bound.local());
            return bound;
        } catch (BindException e) {
            throw e.getCause() instanceof StartFailure failure ? failure : e;
        }
    }
}
