// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.s3;

import io.consenso.Quantities;
import io.consenso.Words;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.providers.AwsProfileRegionProvider;
import software.amazon.awssdk.regions.providers.AwsRegionProviderChain;
import software.amazon.awssdk.regions.providers.SystemSettingsRegionProvider;

/**
 * The parts of {@code s3://bucket/prefix?name=value}. No error repeats the text, because it may contain a secret by mistake.
 *
 * @param prefix is empty, or ends with a slash
 * @param timeout limits an attempt, including the immediate retries of the SDK
 */
record S3Location(
        String bucket, String prefix, @Nullable URI endpoint, Region region, boolean isPathStyle, Duration timeout) {
    private static final List<String> PARAMETERS = List.of("endpoint", "region", "path-style", "timeout");
    private static final String CREDENTIALS = "credentials belong in AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY";

    static S3Location parse(String text) {
        require(!text.contains("@"), "it must not contain '@'; " + CREDENTIALS);
        URI uri = uri(text);
        String bucket = Objects.toString(uri.getRawAuthority(), "");
        require(
                "s3".equalsIgnoreCase(uri.getScheme())
                        && bucket.matches("[a-z0-9][a-z0-9._-]{1,61}[a-z0-9]")
                        && uri.getFragment() == null,
                "write s3://BUCKET/PREFIX, with a bucket of 3 to 63 lowercase letters, digits, dots and hyphens; "
                        + "a server goes into ?endpoint=https://HOST:PORT");
        require(!bucket.endsWith("--x-s3"), "a directory bucket does not list its keys in order");
        Map<String, String> parameters = parameters(uri.getQuery());
        URI endpoint = endpoint(parameters.get("endpoint"));
        return new S3Location(
                bucket,
                prefix(uri.getPath()),
                endpoint,
                region(parameters.get("region"), endpoint),
                Words.asSwitch(parameters.getOrDefault("path-style", Boolean.toString(endpoint != null)))
                        .orElseThrow(() -> invalid("path-style must be true or false")),
                timeout(parameters.getOrDefault("timeout", "1m")));
    }

    private static URI uri(String text) {
        try {
            return new URI(text);
        } catch (URISyntaxException e) {
            throw invalid("it is not a URI (" + e.getReason() + ")");
        }
    }

    private static String prefix(String path) {
        require(!path.contains("&") && !path.contains(":"), "the parameters must follow a '?'");
        String folder = path.endsWith("/") ? path : path + "/";
        require(
                folder.matches("[!-~]{1,256}") && !folder.matches(".*/\\.{0,2}/.*"),
                "the prefix may have 254 characters of ASCII, without spaces, '//', '/./' and '/../'");
        return folder.substring(1);
    }

    private static Map<String, String> parameters(@Nullable String query) {
        Map<String, String> parameters = new HashMap<>();
        for (String parameter : query == null ? new String[0] : query.split("&", -1)) {
            String[] parts = parameter.split("=", 2);
            require(
                    PARAMETERS.contains(parts[0]),
                    "its only parameters are " + String.join(", ", PARAMETERS) + "; " + CREDENTIALS);
            require(parts.length == 2 && !parts[1].isEmpty(), parts[0] + " has no value");
            require(parameters.put(parts[0], parts[1]) == null, parts[0] + " is given twice");
        }
        return parameters;
    }

    private static @Nullable URI endpoint(@Nullable String text) {
        if (text == null) {
            return null;
        }
        URI uri = uri(text);
        require(
                text.matches("https?://[^@?#]+") && uri.getHost() != null && uri.getPort() <= 65535,
                "the endpoint must be https://HOST[:PORT] or http://HOST[:PORT]");
        return uri;
    }

    private static Region region(@Nullable String name, @Nullable URI endpoint) {
        if (name != null) {
            require(name.matches("[A-Za-z0-9-]{1,63}"), "the region must be a name such as eu-west-1");
            return Region.of(name);
        }
        try {
            // The default chain would also ask the network.
            return new AwsRegionProviderChain(new SystemSettingsRegionProvider(), new AwsProfileRegionProvider())
                    .getRegion();
        } catch (SdkClientException _) {
            require(endpoint != null, "it has no region; add ?region=NAME, or set AWS_REGION");
            return Region.US_EAST_1;
        }
    }

    private static Duration timeout(String text) {
        String rule = "the timeout must be from 1s to 1h";
        Duration timeout;
        try {
            timeout = Quantities.parseDuration(text);
        } catch (IllegalArgumentException _) {
            throw invalid(rule);
        }
        require(timeout.toSeconds() >= 1 && timeout.toSeconds() <= 3600, rule);
        return timeout;
    }

    private static void require(boolean isValid, String problem) {
        if (!isValid) {
            throw invalid(problem);
        }
    }

    private static IllegalArgumentException invalid(String problem) {
        return new IllegalArgumentException("invalid S3 location: " + problem);
    }

    /** Names an object and its server, for a message. */
    String describe(String key) {
        return "s3://" + bucket + "/" + prefix + key + (endpoint == null ? " in " + region : " at " + endpoint);
    }
}
