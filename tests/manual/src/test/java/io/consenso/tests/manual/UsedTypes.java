// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.manual;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.IdentifierTree;
import com.sun.source.tree.ImportTree;
import com.sun.source.tree.MemberReferenceTree;
import com.sun.source.tree.MemberSelectTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.SourcePositions;
import com.sun.source.util.TreePath;
import com.sun.source.util.TreePathScanner;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SortedSet;
import java.util.TreeSet;
import javax.lang.model.element.Element;
import javax.lang.model.element.TypeElement;
import javax.lang.model.type.DeclaredType;
import javax.lang.model.util.Elements;
import javax.tools.Diagnostic;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;

/**
 * Compiles a program, and finds the types of Consenso that it names or whose members it uses. A nested type counts with its
 * outermost class, and an inherited one with the superclass of the program.
 */
final class UsedTypes extends TreePathScanner<Void, Void> {
    private final Trees trees;
    private final Elements elements;
    private final SortedSet<String> found = new TreeSet<>();

    private UsedTypes(JavacTask task) {
        trees = Trees.instance(task);
        elements = task.getElements();
    }

    /** Returns the qualified names. Throws if the program has an error or a warning. */
    static SortedSet<String> in(String program) throws IOException {
        JavaFileObject source =
                new SimpleJavaFileObject(URI.create("block:/Program.java"), JavaFileObject.Kind.SOURCE) {
                    @Override
                    public CharSequence getCharContent(boolean ignoreEncodingErrors) {
                        return program;
                    }
                };
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        DiagnosticCollector<JavaFileObject> problems = new DiagnosticCollector<>();
        try (var files = compiler.getStandardFileManager(problems, Locale.ROOT, UTF_8)) {
            var task = (JavacTask) compiler.getTask(null, files, problems, JavaBlocks.options(), null, List.of(source));
            List<CompilationUnitTree> units = new ArrayList<>();
            task.parse().forEach(units::add);
            task.analyze();
            if (!problems.getDiagnostics().isEmpty()) {
                throw new IllegalArgumentException(problems.getDiagnostics().toString());
            }
            UsedTypes used = new UsedTypes(task);
            units.forEach(unit -> used.scan(unit, null));
            return used.found;
        }
    }

    /** Skips what the compiler has added, such as the type in place of {@code var}. */
    @Override
    public Void scan(Tree tree, Void unused) {
        if (tree instanceof IdentifierTree || tree instanceof MemberSelectTree) {
            SourcePositions positions = trees.getSourcePositions();
            if (positions.getEndPosition(getCurrentPath().getCompilationUnit(), tree) == Diagnostic.NOPOS) {
                return null;
            }
        }
        return super.scan(tree, null);
    }

    @Override
    public Void visitImport(ImportTree tree, Void unused) {
        return tree.isStatic() ? super.visitImport(tree, null) : null;
    }

    @Override
    public Void visitIdentifier(IdentifierTree tree, Void unused) {
        addIfType();
        return null;
    }

    @Override
    public Void visitMemberSelect(MemberSelectTree tree, Void unused) {
        addIfType();
        addTypeOf(tree.getExpression());
        return super.visitMemberSelect(tree, null);
    }

    @Override
    public Void visitMemberReference(MemberReferenceTree tree, Void unused) {
        addTypeOf(tree.getQualifierExpression());
        return super.visitMemberReference(tree, null);
    }

    private void addIfType() {
        if (trees.getElement(getCurrentPath()) instanceof TypeElement type) {
            add(type);
        }
    }

    private void addTypeOf(Tree receiver) {
        if (trees.getTypeMirror(new TreePath(getCurrentPath(), receiver)) instanceof DeclaredType type) {
            add((TypeElement) type.asElement());
        }
    }

    private void add(TypeElement type) {
        if (isInherited(type)) {
            return;
        } else if (type.getEnclosingElement() instanceof TypeElement outer) {
            add(outer);
        } else if (type.getQualifiedName().toString().startsWith("io.consenso.")) {
            found.add(type.getQualifiedName().toString());
        }
    }

    private boolean isInherited(Element type) {
        for (TreePath path = getCurrentPath(); path != null; path = path.getParentPath()) {
            if (path.getLeaf().getKind() == Tree.Kind.CLASS
                    && elements.getAllMembers((TypeElement) trees.getElement(path))
                            .contains(type)) {
                return true;
            }
        }
        return false;
    }
}
