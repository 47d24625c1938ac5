// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot;

import io.consenso.ForeignText;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.env.OriginTrackedMapPropertySource;
import org.springframework.core.env.Environment;

/** Finds members that were written for a list, but that Boot leaves out of its value. */
final class StrayMembers {
    private static final Logger LOG = ForeignText.logger(StrayMembers.class);
    private static final List<String> LISTS = List.of("consenso.members", "consenso.autopilot.members");
    private static final Pattern PEER = Pattern.compile("(?s)[\\w-]+=[\\w.:%\\[\\]-]+:\\d+\\s*([,#/].*)?");

    private StrayMembers() {}

    static void check(Environment environment, Consumer<StartFailure> doubts) {
        LISTS.forEach(list -> check(environment, ConfigurationPropertyName.of(list), doubts));
    }

    /** Boot takes a list from the first source that has it. */
    private static void check(Environment environment, ConfigurationPropertyName list, Consumer<StartFailure> doubts) {
        for (ConfigurationPropertySource source : ConfigurationPropertySources.get(environment)) {
            ConfigurationProperty whole = source.getConfigurationProperty(list);
            boolean hasItems = source.getConfigurationProperty(list.append("[0]")) != null
                    || source.getConfigurationProperty(list.append("[1]")) != null;
            if (whole != null && hasItems) {
                doubts.accept(new StartFailure(
                        list + " has both a value and numbered items, which would be ignored.",
                        "Write all members in one of these forms."));
            } else if (whole != null && source.getUnderlyingSource() instanceof OriginTrackedMapPropertySource file) {
                checkNotContinued(list, whole.getValue().toString().strip(), file, doubts);
            }
            if (whole != null || hasItems) {
                return;
            }
        }
    }

    /** In a properties file, a line {@code b=two:7000} is a property of its own unless a backslash precedes it. */
    private static void checkNotContinued(
            ConfigurationPropertyName list,
            String value,
            OriginTrackedMapPropertySource file,
            Consumer<StartFailure> doubts) {
        List<String> keys = List.of(file.getPropertyNames());
        int next = keys.indexOf(list.toString()) + 1;
        if (next == 0 || next == keys.size() || !file.getName().contains(".properties") || !value.contains("=")) {
            return;
        }
        String line = keys.get(next) + "=" + file.getProperty(keys.get(next));
        if (!PEER.matcher(line).matches()) {
            return;
        }
        String problem = list + " ends before the line " + ForeignText.quoted(line) + ", which looks like a member.";
        String remedy = "End each line of the list but the last with a comma and a backslash, and put no comment in it."
                + " If that line is no member, move it away from the list.";
        boolean breaksOff = value.endsWith(",") || value.contains("#") || !value.contains(",");
        if (breaksOff) {
            doubts.accept(new StartFailure(problem, remedy));
        } else {
            LOG.warn("{} {}", problem, remedy);
        }
    }
}
