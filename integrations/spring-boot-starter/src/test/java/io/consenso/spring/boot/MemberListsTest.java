// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Addresses;
import io.consenso.PeerId;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.env.PropertiesPropertySourceLoader;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.io.ByteArrayResource;

/** Gives lists of members to Boot's own readers of files and variables. */
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class MemberListsTest {
    private static final List<String> KEYS = List.of("consenso.members", "consenso.autopilot.members");
    private static final Set<PeerId> ALL = Set.of(PeerId.of("a"), PeerId.of("b"), PeerId.of("c"));

    @ParameterizedTest
    @ValueSource(
            strings = {
                "|\n  a=one:1  # first rack\n  b=two:2\n  c=three:3\n",
                "|\n  # racks: 1, 2\n  a=one:1, # left, top,\n  # d=four:4,\n  b=two:2,\n\n  c=three:3,\n",
                ">\n  a=one:1,\n  b=two:2,\n  c=three:3 # last\n",
                "\n  - a=one:1 # first\n  - 'b=two:2 # second'\n  - c=three:3\n",
                "[a=one:1, b=two:2, c=three:3]",
                "a=one:1,\n  b=two:2, ${UNSET:},\n  c=three:3"
            })
    void yamlGivesAllMembers(String value) throws IOException {
        for (String key : KEYS) {
            for (String lineBreak : List.of("\n", "\r\n", "\r")) {
                String text = (key + ": " + value).replace("\n", lineBreak);
                for (byte[] bytes :
                        List.of(text.getBytes(UTF_8), ("\uFEFF" + text).getBytes(UTF_8), text.getBytes(UTF_16))) {
                    assertThat(members(yaml(bytes))).isEqualTo(ALL);
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                ">\n  a=one:1 # first rack\n  b=two:2\n  c=three:3\n",
                ">-\n  a=one:1,\n  b=two:2, # second rack\n  c=three:3\n",
                ">\n  a=one:1,\n\n  # second rack\n  b=two:2,\n  c=three:3\n",
                "\"a=one:1, # first\n  b=two:2, c=three:3\"",
                ">\n  a=one:1\n  b=two:2\n  c=three:3\n",
                "a=one:1; b=two:2; c=three:3",
                "|\n  \"a=one:1\"\n  \"b=two:2\"\n"
            })
    void ambiguousYamlIsRefused(String value) {
        for (String key : KEYS) {
            assertRefused(key, () -> yaml((key + ": " + value).getBytes(UTF_8)));
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a=one:1,\\\r\n  b=two:2,\\\r\n  c=three:3\r\n",
                "a=one:1,b=two:2,c=three:3\nproxy=proxy:3128\n",
                "a=one:1,b=two:2,c=three:3,\nshop.cache=cache:6379\n"
            })
    void aPropertiesFileGivesAllMembers(String value) throws IOException {
        for (String key : KEYS) {
            assertThat(members(properties(key + "=" + value))).isEqualTo(ALL);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a=one:1, # first \\\n  b=two:2, \\\n  c=three:3\n",
                "a=one:1,\\\n  # second rack\n  b=two:2,\\\n  c=three:3\n",
                "a=one:1,\n  b=two:2,\n  c=three:3\n",
                "a=one:1\nb=two:2\nc=three:3\n",
                "a=one:1,\nd=four:4/standby\n",
                "a=one:1, \\ \n  b=two:2\n",
                "\"a=one:1,b=two:2\"\n"
            })
    void anAmbiguousPropertiesFileIsRefused(String value) {
        for (String key : KEYS) {
            assertRefused(key, () -> properties(key + "=" + value));
        }
    }

    @Test
    void aMemberThatIsLeftOutOfAnAcceptedListIsLogged(CapturedOutput output) throws IOException {
        String key = KEYS.get(1);

        assertThat(members(properties(key + "=a=one:1,b=two:2,c=three:3 # replaces d=four:4")))
                .isEqualTo(ALL);
        assertThat(members(properties(key + "=a=one:1,b=two:2,c=three:3\ne=five:5")))
                .isEqualTo(ALL);
        assertThat(output).contains("'d=four:4' may be a member", "ends before the line 'e=five:5'");
    }

    @Test
    void variablesGiveAllMembersOrAreRefused() throws IOException {
        String name = "CONSENSO_AUTOPILOT_MEMBERS";

        assertThat(members(Apps.variables(Map.of(name, "a=one:1, # first\r\nb=two:2\r\nc=three:3\r"))))
                .isEqualTo(ALL);
        assertRefused(KEYS.get(1), () -> Apps.variables(Map.of(name, "a=one:1, # first b=two:2")));
        assertRefused(KEYS.get(1), () -> Apps.variables(Map.of(name, "a=one:1", name + "_1", "b=two:2")));
    }

    @Test
    void idsAndAddressesMayBeBlocksToo() throws IOException {
        ConsensoProperties bound = bind(yaml("""
                consenso.witnesses: a, b, c
                consenso.form-without: |
                  a,
                  # d,
                  b
                  c
                consenso.client.addresses: |
                  one:1, # left, top,
                  two:2
                """.getBytes(UTF_8)));

        assertThat(PropertyText.ids("witnesses", bound.witnesses())).hasSameElementsAs(ALL);
        assertThat(PropertyText.ids("form-without", bound.formWithout())).hasSameElementsAs(ALL);
        assertThat(PropertyText.list("addresses", bound.client().addresses()).map(Addresses::parseList))
                .contains(Addresses.parseList("one:1, two:2"));
    }

    private interface Source {
        PropertySource<?> load() throws IOException;
    }

    private static void assertRefused(String key, Source source) {
        assertThatThrownBy(() -> members(source.load()))
                .isInstanceOf(StartFailure.class)
                .hasMessageStartingWith(key);
    }

    private static PropertySource<?> yaml(byte[] bytes) throws IOException {
        return new YamlPropertySourceLoader()
                .load("application.yml", new ByteArrayResource(bytes))
                .getFirst();
    }

    private static PropertySource<?> properties(String text) throws IOException {
        ByteArrayResource file = new ByteArrayResource(text.getBytes(UTF_8));
        return new PropertiesPropertySourceLoader()
                .load("application.properties", file)
                .getFirst();
    }

    private static ConsensoProperties bind(PropertySource<?> source) {
        StandardEnvironment environment = new StandardEnvironment();
        environment.getPropertySources().addFirst(source);
        environment
                .getPropertySources()
                .addLast(new MapPropertySource("more", Map.of("consenso.id", "a", "consenso.data", "data")));
        StrayMembers.check(environment, Settings::refuse);
        return Binder.get(environment).bindOrCreate("consenso", ConsensoProperties.class);
    }

    private static Set<PeerId> members(PropertySource<?> source) throws IOException {
        Peers peers = Peers.of(bind(source), Settings::refuse);
        return peers.wanted().isPresent()
                ? peers.wanted().get().read().keySet()
                : peers.addresses().keySet();
    }
}
