// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The check for data races on simulated lanes. {@code WatchingLoader} loads a copy of the library and the simulator
 * that reports to {@code Hooks}, and {@code Detector} judges these reports. {@code RaceCheck} is the command.
 */
package io.consenso.lab.races;
