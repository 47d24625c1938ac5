// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso;

import static io.consenso.ForeignText.quoted;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;

/** Parses paths that no shell has expanded, such as those in {@code --data=~/kv}, in variables and in files. */
public final class PathText {
    private PathText() {}

    /**
     * Returns the path, with the home directory in place of a leading {@code ~}, and without a final CR or LF. But if a
     * file exists under exactly this text, returns its path, so data that was stored there is still found.
     *
     * @throws IllegalArgumentException if the text is blank or no path, if it begins with {@code ~name}, or if it needs
     *     the home directory and that is unknown
     */
    public static Path parse(String text) {
        String home = System.getenv("HOME");
        return parse(text, home == null || home.isBlank() ? System.getProperty("user.home", "") : home, Path.of(""));
    }

    static Path parse(String text, String home, Path workingDirectory) {
        if (text.isBlank()) {
            throw new IllegalArgumentException("the path is empty; the current directory is '.'");
        }
        if (exists(text, workingDirectory)) {
            // With the dot, neither a shell nor this method expands the paths below it.
            return Path.of(text.startsWith("~") ? "./" + text : text);
        }
        String path = Words.withoutLineEnd(text);
        try {
            return path.startsWith("~") ? inHome(path, Path.of(home)) : Path.of(path);
        } catch (InvalidPathException e) {
            String remedy = text.chars().allMatch(code -> code < 0x80)
                    ? ""
                    : "; letters outside ASCII need a locale with UTF-8, such as LC_ALL=C.UTF-8";
            throw new IllegalArgumentException(
                    quoted(text) + " is not a path: " + ForeignText.line(e.getReason()) + remedy, e);
        }
    }

    private static boolean exists(String text, Path workingDirectory) {
        try {
            return Files.exists(workingDirectory.resolve(text));
        } catch (InvalidPathException _) {
            return false;
        }
    }

    private static Path inHome(String path, Path home) {
        if (path.length() > 1 && path.charAt(1) != '/' && path.charAt(1) != File.separatorChar) {
            throw new IllegalArgumentException("only ~ and ~/ stand for a home directory; write the full path of "
                    + quoted(path) + ", or put ./ before it");
        } else if (!home.isAbsolute()) {
            throw new IllegalArgumentException(
                    "the home directory is unknown; set HOME, or write the full path of " + quoted(path));
        }
        return Path.of(home.toString(), path.substring(1));
    }
}
