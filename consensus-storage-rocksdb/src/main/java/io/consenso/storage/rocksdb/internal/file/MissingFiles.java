// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.file;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** Distinguishes a file that is missing from one that cannot be reached. */
public final class MissingFiles {
    private MissingFiles() {}

    /** Returns whether the file does not exist. Throws if that is unknown, for example for lack of permission. */
    public static boolean isMissing(Path file) throws IOException {
        try {
            file.getFileSystem().provider().checkAccess(file);
            return false;
        } catch (NoSuchFileException _) {
            return true;
        } catch (FileSystemException e) {
            Path parent = file.getParent();
            if (parent != null && (isMissing(parent) || !Files.isDirectory(parent))) {
                return true;
            }
            throw e;
        }
    }
}
