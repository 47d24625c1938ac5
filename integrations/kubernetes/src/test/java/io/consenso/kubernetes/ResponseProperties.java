// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.kubernetes;

import static io.consenso.tests.fixtures.AnyInput.checkBytes;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** Gives any input to the reader of the answers of the Kubernetes API. */
class ResponseProperties {
    private static final List<byte[]> SAMPLES = List.of(
            "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n{}".getBytes(UTF_8),
            "HTTP/1.1 429 Busy\r\nRetry-After: Sun, 06 Nov 1994 08:49:37 GMT\r\n\r\n".getBytes(UTF_8),
            "HTTP/1.1 404 Not Found\r\nTransfer-Encoding: chunked\r\n\r\n2\r\n{}\r\n0\r\n\r\n".getBytes(UTF_8));

    @Property(tries = 200)
    void responses(@ForAll Random random) throws Exception {
        checkBytes(random, SAMPLES, IOException.class, bytes -> Response.read(new ByteArrayInputStream(bytes)));
    }
}
