// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.spi.Transport;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SwitchedTransportTest {
    @Test
    void noDefaultMethodHidesTheTransportOrTheReceiver() {
        List<Object> subscribed = new ArrayList<>();
        Transport inner = (Transport)
                Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {Transport.class}, (_, _, args) -> {
                    subscribed.add(args[1]);
                    return null;
                });
        new SwitchedTransport(inner).subscribe("kv", null);
        assertThat(inherited(SwitchedTransport.class)).isEmpty();
        assertThat(inherited(subscribed.getFirst().getClass())).isEmpty();
    }

    private static List<Method> inherited(Class<?> type) {
        return Stream.of(type.getMethods()).filter(Method::isDefault).toList();
    }
}
