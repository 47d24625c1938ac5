// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
public class Programs {
    public static void main(String[] args) {
        try {
            guides.Prefetch.main(args);
            guides.Keys.main(args);
        } catch (Throwable t) {
            t.printStackTrace();
            System.exit(1);
        }
    }
}
