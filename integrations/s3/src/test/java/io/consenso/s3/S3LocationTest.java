// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.URI;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.regions.Region;

class S3LocationTest {
    private static final String SERVER = "?endpoint=http://127.0.0.1:9000&region=eu-west-1";

    @Test
    void readsEachPart() {
        assertThat(S3Location.parse("s3://my.bucket/a/b" + SERVER + "&path-style=off&timeout=5m"))
                .isEqualTo(new S3Location(
                        "my.bucket",
                        "a/b/",
                        URI.create("http://127.0.0.1:9000"),
                        Region.EU_WEST_1,
                        false,
                        Duration.ofMinutes(5)));
        assertThat(S3Location.parse("s3://bucket" + SERVER).isPathStyle()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"'',''", "/,''", "/a,a/", "/a/,a/"})
    void aPrefixIsAFolder(String path, String prefix) {
        assertThat(S3Location.parse("s3://bucket" + path + SERVER).prefix()).isEqualTo(prefix);
    }

    @ParameterizedTest
    @CsvSource({
        "s3://key:hunter2@bucket/a,AWS_ACCESS_KEY_ID",
        "s3://bucket/a?secret=hunter2,AWS_ACCESS_KEY_ID",
        "s3://bucket/a?secret=hunter2 x,not a URI",
        "s3://bucket/a&secret=hunter2,must follow",
        "s3://bucket/a?endpoint=http://key:hunter2%40127.0.0.1,the endpoint must",
        "s3://bucket/a?endpoint=localhost:9000,the endpoint must",
        "s3://127.0.0.1:9000/bucket,a server goes into",
        "s3:bucket,s3://BUCKET/PREFIX",
        "s3:///a,s3://BUCKET/PREFIX",
        "s3://a--usw2-az1--x-s3,directory bucket",
        "s3://bucket/a/..,the prefix",
        "s3://bucket//a,the prefix",
        "s3://bucket?region=,has no value",
        "s3://bucket?region=a&region=b,twice",
        "s3://bucket?region=a/b,the region must",
        "s3://bucket?region=a&timeout=0s,from 1s to 1h",
        "s3://bucket?region=a&path-style=maybe,true or false"
    })
    void refusesAMistakeWithoutRepeatingASecret(String location, String problem) {
        assertThatThrownBy(() -> S3Location.parse(location))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(problem)
                .hasMessageNotContaining("hunter2")
                .hasNoCause();
    }
}
