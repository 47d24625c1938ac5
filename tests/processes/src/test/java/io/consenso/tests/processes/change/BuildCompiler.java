// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.change;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.StringWriter;
import java.net.URI;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.tools.FileObject;
import javax.tools.ForwardingJavaFileManager;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileManager;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;

/** Compiles builds in memory. Each has its own class loader, so its classes keep their names, as in a real release. */
final class BuildCompiler extends ForwardingJavaFileManager<JavaFileManager> {
    private static final JavaCompiler JAVAC = ToolProvider.getSystemJavaCompiler();
    private static final List<String> OPTIONS = List.of("-proc:none", "-XDstringConcat=inline");

    private final Map<String, ClassLoader> loaders = new HashMap<>();
    private final Map<String, ByteArrayOutputStream> output = new HashMap<>();

    BuildCompiler() {
        super(JAVAC.getStandardFileManager(null, null, UTF_8));
    }

    Application newMachine(Build build) {
        try {
            return loaders.computeIfAbsent(build.source(), this::compile)
                    .loadClass(Shop.class.getName())
                    .asSubclass(Application.class)
                    .getConstructor()
                    .newInstance();
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot create the state machine", e);
        }
    }

    private ClassLoader compile(String source) {
        var file = new SimpleJavaFileObject(URI.create("memory:///Shop.java"), JavaFileObject.Kind.SOURCE) {
            @Override
            public CharSequence getCharContent(boolean ignoreEncodingErrors) {
                return source.replace("; ", ";\n");
            }
        };
        var errors = new StringWriter();
        output.clear();
        if (!JAVAC.getTask(errors, this, null, OPTIONS, null, List.of(file)).call()) {
            throw new IllegalStateException(errors.toString());
        }
        return new BuildLoader(Map.copyOf(output));
    }

    @Override
    public JavaFileObject getJavaFileForOutput(
            Location location, String name, JavaFileObject.Kind kind, FileObject sibling) {
        return new SimpleJavaFileObject(URI.create("memory:///" + name), kind) {
            @Override
            public OutputStream openOutputStream() {
                return output.computeIfAbsent(name, _ -> new ByteArrayOutputStream());
            }
        };
    }

    /** Prefers its own classes to those of the released build, which are on the class path. */
    private static final class BuildLoader extends ClassLoader {
        private final Map<String, ByteArrayOutputStream> classes;

        BuildLoader(Map<String, ByteArrayOutputStream> classes) {
            super(Application.class.getClassLoader());
            this.classes = classes;
        }

        @Override
        protected synchronized Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            ByteArrayOutputStream code = classes.get(name);
            if (code == null) {
                return super.loadClass(name, resolve);
            }
            Class<?> loaded = findLoadedClass(name);
            return loaded != null ? loaded : defineClass(name, code.toByteArray(), 0, code.size());
        }
    }
}
