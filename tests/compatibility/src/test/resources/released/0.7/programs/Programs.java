// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
public class Programs {
    public static void main(String[] args) {
        try {
            guides.Keys.main(args);
            guides.Sites.main(args);
            guides.Erasure.main(args);
        } catch (Throwable t) {
            t.printStackTrace();
            System.exit(1);
        }
    }
}
