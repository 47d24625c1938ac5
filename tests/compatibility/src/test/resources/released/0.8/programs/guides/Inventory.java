// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package guides;

// block state-on-disk-1
