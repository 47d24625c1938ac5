// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.races;

/**
 * An instruction of the library that uses a variable.
 *
 * @param subject the name of the field, or of the class if the instruction uses a lock; interned
 * @param place the file and the line
 * @param reads whether it reads the variable, or takes the lock
 * @param writes whether it changes the variable, or releases the lock
 */
record Site(String subject, String place, boolean reads, boolean writes) {
    Site {
        subject = subject.intern();
    }
}
