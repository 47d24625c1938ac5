// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd;

import io.consenso.Addresses;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A URL in a flag of etcd. Unlike {@link java.net.URI}, it accepts a host such as {@code etcd_1}. */
record Url(boolean isSecure, InetSocketAddress address) {
    private static final Pattern FORM = Pattern.compile("(?i)\\s*http(s?)://([^/,]*)/?\\s*");

    static Url parse(String flag, String text) {
        Matcher url = FORM.matcher(text);
        try {
            NodeFlags.require(url.matches(), "expected one URL such as http://host:2379, but got '" + text + "'");
            return new Url(!url.group(1).isEmpty(), Addresses.parse(url.group(2)));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(flag + ": " + e.getMessage(), e);
        }
    }

    static List<Url> parseList(String flag, String text) {
        return Stream.of(text.strip().split(",", 0))
                .map(item -> parse(flag, item))
                .distinct()
                .toList();
    }

    @Override
    public String toString() {
        return (isSecure ? "https://" : "http://") + Addresses.format(address);
    }
}
