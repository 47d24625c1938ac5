// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.autopilot.WantedMembers;
import io.consenso.autopilot.WantedMembersProvider;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.net.URL;
import java.util.Collections;
import java.util.Enumeration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tools that merge jars keep one file of each name by default, so the list of providers may lack any of them. */
class MergedJarTest {
    @ParameterizedTest
    @CsvSource({"dns:a b, a name in DNS", "statefulset:kv, needs the port of its members"})
    void theSourcesOfTheLibraryNeedNoListOfProviders(String source, String answerOfProvider) throws Exception {
        ClassLoader merged = new WithoutProviders();
        Method parse = merged.loadClass(WantedMembers.class.getName()).getMethod("parse", String.class);
        ClassLoader before = Thread.currentThread().getContextClassLoader();
        Thread.currentThread().setContextClassLoader(merged);
        try {
            assertThatThrownBy(() -> parse.invoke(null, source)).cause().hasMessageContaining(answerOfProvider);
        } finally {
            Thread.currentThread().setContextClassLoader(before);
        }
    }

    /** Loads the library again. */
    private static final class WithoutProviders extends ClassLoader {
        WithoutProviders() {
            super(MergedJarTest.class.getClassLoader());
        }

        @Override
        public Enumeration<URL> getResources(String name) throws IOException {
            return name.endsWith(WantedMembersProvider.class.getName())
                    ? Collections.emptyEnumeration()
                    : super.getResources(name);
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (!name.startsWith("io.consenso.")) {
                return super.loadClass(name, resolve);
            }
            Class<?> loaded = findLoadedClass(name);
            return loaded != null ? loaded : findClass(name);
        }

        @Override
        protected Class<?> findClass(String name) throws ClassNotFoundException {
            try (InputStream in = getResourceAsStream(name.replace('.', '/') + ".class")) {
                if (in == null) {
                    throw new ClassNotFoundException(name);
                }
                byte[] code = in.readAllBytes();
                return defineClass(name, code, 0, code.length);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
