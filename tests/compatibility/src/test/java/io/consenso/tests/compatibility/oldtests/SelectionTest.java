// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility.oldtests;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Modifier;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SelectionTest {
    private static final String PREFIX = SelectionTest.class.getName().replace('.', '/') + "$";

    public static class Api {
        public void offered() {}

        void hidden() {}
    }

    static class Internal {}

    static class UsesApi {
        long use(Api api) {
            api.offered();
            return Long.MAX_VALUE;
        }
    }

    static class UsesHiddenMember {
        void use(Api api) {
            api.hidden();
        }
    }

    static class InheritsHiddenMember extends Api {
        void use() {
            hidden();
        }
    }

    interface UsesInternal {
        Optional<Internal> use();
    }

    interface UsesHelper {
        UsesInternal use();
    }

    static class ReadsSources {
        Path use(Api api) {
            return Path.of("../consensus-api/src/main/java");
        }
    }

    static class UsesNothing {}

    abstract static class Fixture {
        final Api api = new Api();

        int offered(int kind) {
            api.offered();
            return switch (kind) {
                case 1, 2, 3 -> 1;
                default -> kind * 1_000;
            };
        }

        void hidden() {
            api.hidden();
        }
    }

    /** Abstract, so that JUnit does not run it. */
    abstract static class Mixed extends Fixture {
        @Test
        void callsAPublicPart() {
            assertThat(offered(1)).isOne();
        }

        @Test
        void callsAHiddenPartAfterASwitch() {
            switch (offered(1)) {
                case 1, 1_000 -> api.offered();
                default -> hidden();
            }
        }

        @Test
        void refersToAHiddenPart() {
            Runnable later = this::hidden;
            later.run();
        }

        @Test
        void overridesWithAHiddenPart() {
            new Api() {
                @Override
                public void offered() {
                    hidden();
                }
            }.offered();
        }
    }

    private static Map<String, ClassFile> read(Class<?>... types) throws IOException {
        Map<String, ClassFile> files = new HashMap<>();
        for (Class<?> type : types) {
            try (InputStream in = type.getResourceAsStream("/" + type.getName().replace('.', '/') + ".class")) {
                ClassFile file = ClassReader.read(in.readAllBytes());
                files.put(file.name(), file);
            }
        }
        return files;
    }

    private static String objection(Class<?> test) throws IOException {
        return new Selection(
                        read(test, UsesInternal.class),
                        read(Api.class, Internal.class),
                        type -> Modifier.isPublic(type.modifiers()))
                .objection(read(test).values().iterator().next())
                .map(text -> text.replace(PREFIX, ""))
                .orElse("none");
    }

    @Test
    void takesATestThatUsesOnlyPublicApi() throws IOException {
        assertThat(objection(UsesApi.class)).isEqualTo("none");
    }

    @Test
    void takesThoseMethodsOfAMixedClassThatReachOnlyPublicApi() throws IOException, ClassNotFoundException {
        Map<String, ClassFile> kept = read(Mixed.class, Fixture.class, Class.forName(Mixed.class.getName() + "$1"));
        Selection selection = new Selection(kept, read(Api.class), type -> true);

        assertThat(selection.publicMethods(kept.get(PREFIX + "Mixed"))).containsExactly("callsAPublicPart");
    }

    @Test
    void leavesOutATestThatReachesAnythingElse() throws IOException {
        assertThat(objection(UsesHiddenMember.class)).isEqualTo("UsesHiddenMember uses Api.hidden");
        assertThat(objection(InheritsHiddenMember.class)).endsWith("uses InheritsHiddenMember.hidden");
        assertThat(objection(UsesHelper.class)).isEqualTo("UsesInternal uses Internal");
        assertThat(objection(ReadsSources.class)).endsWith("src/main/java");
        assertThat(objection(UsesNothing.class)).isEqualTo("it uses no API");
    }
}
