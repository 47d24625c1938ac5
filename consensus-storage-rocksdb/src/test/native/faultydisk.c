// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0

/*
 * Simulates a faulty disk for one directory of one process. The library is loaded with LD_PRELOAD and replaces the C
 * library's file functions. It records what has been synced of each file and directory, and it can simulate a power
 * failure. Then all synced changes survive, and a random choice of the others, which depends on a seed.
 *
 * The rules are the strictest reading of POSIX. A name is durable only after a sync of its directory, and content
 * only after a sync of its file. Unsynced changes reach the disk in order, up to a random one: the order of content is
 * kept for each file, the order of names for the whole directory. The write at that point may be torn.
 *
 * Environment:
 *   FAULTY_DIR       the directory, as a real path; its sibling <FAULTY_DIR>.removed holds removed files, which a power
 *                    failure may restore
 *   FAULTY_SEED      selects which unsynced changes survive a power failure
 *   FAULTY_POWER_AT  the power fails at this change (1, 2, ...); it also fails when <FAULTY_DIR>/POWER is removed
 *   FAULTY_POWER_ARM a file; changes are counted only while it exists
 *   FAULTY_POWER_OFF a file; the power fails when it appears, even if the process is idle
 *   FAULTY_PAGES     1: the pages of a torn write may reach the disk in any order, so that zeros may precede data
 *   FAULTY_COPIED    1: the directory was just copied, so no name and no content in it is synced
 *   FAULTY_KIND      which calls fail: fsync, write, nospace, short, nofile, direct (opening with O_DIRECT) or read
 *   FAULTY_AT        the first of these calls that fails (1, 2, ...)
 *   FAULTY_COUNT     how many of them fail
 *   FAULTY_ON        only calls on files whose path contains this text are counted and fail; if the text ends with $,
 *                    the path must end with it
 *   FAULTY_FULL      a file; while it exists, the disk is nearly full: writes and allocations beyond the free space
 *                    fail, and statvfs reports the free space
 *   FAULTY_SPACE     how many bytes are free when that file appears
 *   FAULTY_REPORT    a file to which a line is added for each fault
 *
 * A write to a file that was opened with O_DSYNC is followed by a sync of this file.
 *
 * A failed sync behaves as on Linux: the pages count as clean afterwards, so a later sync succeeds without writing
 * them.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <ftw.h>
#include <pthread.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/uio.h>
#include <unistd.h>

enum { PAGE = 4096, SECTOR = 512, PATH = 4096, POWER_FAILED = 99 };

/* A change to the content of a file that is not synced: its range, and the previous content. */
typedef struct {
    off_t at, length, size_before, before_length;
    char *before;
    bool is_truncation;
} Change;

typedef struct {
    dev_t dev;
    ino_t ino;
    int fd; /* our own descriptor: prevents reuse of the inode, and can read files that are open for writing only */
    Change *changes;
    int count, capacity;
    Change *dropped; /* changes that a failed sync marked as clean without writing them */
    int dropped_count;
} File;

/* A change to a directory that is not synced. */
typedef struct {
    enum { CREATED, MADE, LINKED, RENAMED, REMOVED, UNMADE } kind;
    char *directory, *path, *from, *removed;
} Name;

static File files[8192];
static int file_count;
static Name *names;
static int name_count, name_capacity, removed_count;
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static char root[PATH];
static size_t root_length;
static const char *kind, *fault_on, *full_file;
static off_t space, free_bytes;
static bool is_full;
static long power_at, fault_at, fault_count, calls, candidates;
static bool pages_reorder;
static uint64_t state;
static int report_fd = -1;

#define REAL(name) static __typeof__(name) *real_##name
REAL(open); REAL(openat); REAL(write); REAL(pwrite); REAL(writev); REAL(read); REAL(pread); REAL(readv); REAL(fsync);
REAL(fdatasync); REAL(ftruncate); REAL(posix_fallocate); REAL(fallocate); REAL(statvfs); REAL(statvfs64); REAL(rename);
REAL(unlink); REAL(link); REAL(mkdir); REAL(rmdir);

static void *await_power_off(void *file);
static int note_copied(const char *path, const struct stat *found, int type);

__attribute__((constructor)) static void begin(void) {
#define FIND(name) real_##name = dlsym(RTLD_NEXT, #name)
    FIND(open); FIND(openat); FIND(write); FIND(pwrite); FIND(writev); FIND(read); FIND(pread); FIND(readv); FIND(fsync);
    FIND(fdatasync); FIND(ftruncate); FIND(posix_fallocate); FIND(fallocate); FIND(statvfs); FIND(statvfs64); FIND(rename);
    FIND(unlink); FIND(link); FIND(mkdir); FIND(rmdir);
    const char *directory = getenv("FAULTY_DIR");
    if (directory == NULL) return;
    snprintf(root, sizeof root, "%s", directory);
    root_length = strlen(root);
    char removed[PATH + 8];
    snprintf(removed, sizeof removed, "%s.removed", root);
    real_mkdir(removed, 0777);
#define NUMBER(variable) (getenv(variable) == NULL ? 0 : atoll(getenv(variable)))
    state = NUMBER("FAULTY_SEED") * 0x9E3779B97F4A7C15u + 1;
    power_at = NUMBER("FAULTY_POWER_AT");
    fault_at = NUMBER("FAULTY_AT");
    fault_count = NUMBER("FAULTY_COUNT");
    pages_reorder = NUMBER("FAULTY_PAGES");
    kind = getenv("FAULTY_KIND") == NULL ? "" : getenv("FAULTY_KIND");
    fault_on = getenv("FAULTY_ON") == NULL ? "" : getenv("FAULTY_ON");
    full_file = getenv("FAULTY_FULL");
    space = NUMBER("FAULTY_SPACE");
    if (NUMBER("FAULTY_COPIED") && ftw(root, note_copied, 8) != 0) abort();
    pthread_t waiting;
    if (getenv("FAULTY_POWER_OFF") != NULL) pthread_create(&waiting, NULL, await_power_off, getenv("FAULTY_POWER_OFF"));
    if (getenv("FAULTY_REPORT") != NULL) {
        report_fd = real_open(getenv("FAULTY_REPORT"), O_CREAT | O_WRONLY | O_APPEND | O_CLOEXEC, 0666);
    }
}

/* splitmix64 */
static uint64_t draw(uint64_t bound) {
    uint64_t z = (state += 0x9E3779B97F4A7C15u);
    z = (z ^ (z >> 30)) * 0xBF58476D1CE4E5B9u;
    z = (z ^ (z >> 27)) * 0x94D049BB133111EBu;
    return bound == 0 ? 0 : (z ^ (z >> 31)) % bound;
}

static void report(const char *format, ...) {
    char line[3 * PATH];
    va_list arguments;
    va_start(arguments, format);
    int length = vsnprintf(line, sizeof line, format, arguments);
    va_end(arguments);
    if (report_fd >= 0 && length > 0) {
        (void) !real_write(report_fd, line, (size_t) length < sizeof line ? (size_t) length : sizeof line - 1);
    }
}

/* Aborts if the simulation itself fails. */
static void require(bool condition, const char *what) {
    if (!condition) {
        report("broken: %s: %s\n", what, strerror(errno));
        fprintf(stderr, "faultydisk: %s: %s\n", what, strerror(errno));
        abort();
    }
}

static bool is_inside(const char *path) {
    return root_length > 0 && strncmp(path, root, root_length) == 0 && (path[root_length] == '/' || path[root_length] == 0);
}

/* Finds the absolute path. Returns false if it is outside FAULTY_DIR. */
static bool resolve(int dirfd, const char *path, char *absolute) {
    if (root_length == 0) return false;
    if (path[0] == '/') {
        snprintf(absolute, PATH, "%s", path);
    } else {
        char base[PATH], link[64];
        snprintf(link, sizeof link, dirfd == AT_FDCWD ? "/proc/self/cwd" : "/proc/self/fd/%d", dirfd);
        ssize_t length = readlink(link, base, sizeof base - 1);
        if (length < 0) return false;
        base[length] = 0;
        int written = snprintf(absolute, PATH, "%s/%s", base, path);
        if (written >= PATH) return false;
    }
    return is_inside(absolute);
}

static bool path_of(int fd, char *path) {
    char link[64];
    snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
    ssize_t length = root_length == 0 ? -1 : readlink(link, path, PATH - 1);
    if (length < 0) return false;
    path[length] = 0;
    return is_inside(path);
}

static File *file_of(int fd) {
    struct stat found;
    if (file_count == 0 || fstat(fd, &found) != 0) return NULL;
    for (int i = file_count - 1; i >= 0; i--) {
        if (files[i].ino == found.st_ino && files[i].dev == found.st_dev) return &files[i];
    }
    return NULL;
}

static off_t size_of(const File *file) {
    struct stat found;
    require(fstat(file->fd, &found) == 0, "fstat");
    return found.st_size;
}

static void track(const char *path) {
    struct stat found;
    require(stat(path, &found) == 0, path);
    for (int i = 0; i < file_count; i++) {
        if (files[i].ino == found.st_ino && files[i].dev == found.st_dev) return;
    }
    if (!S_ISREG(found.st_mode)) return;
    /* Never closed, because closing it would release the process's locks on the file. */
    int fd = real_open(path, O_RDWR | O_CLOEXEC);
    require(fd >= 0, path);
    require(file_count < (int) (sizeof files / sizeof files[0]), "too many files");
    files[file_count++] = (File) {.dev = found.st_dev, .ino = found.st_ino, .fd = fd};
}

/* Saves the previous content before a change. */
static void remember(File *file, off_t at, off_t length, bool is_truncation) {
    off_t size = size_of(file);
    Change change = {.at = at, .length = length, .size_before = size, .is_truncation = is_truncation};
    off_t end = is_truncation || at + length > size ? size : at + length;
    if (at < end) {
        change.before_length = end - at;
        change.before = malloc((size_t) change.before_length);
        require(real_pread(file->fd, change.before, (size_t) change.before_length, at) == change.before_length, "pread");
    }
    if (file->count == file->capacity) {
        file->capacity = file->capacity * 2 + 16;
        file->changes = realloc(file->changes, (size_t) file->capacity * sizeof(Change));
    }
    file->changes[file->count++] = change;
    for (int i = 0; i < file->dropped_count; i++) {
        /* Writing to a page makes all of it dirty again. */
        Change *dropped = &file->dropped[i];
        if (at < dropped->at + dropped->length && at + length > dropped->at) dropped->length = 0;
        off_t page = at / PAGE * PAGE;
        if (page < dropped->at + dropped->length && page >= dropped->at) dropped->length = page - dropped->at;
    }
}

static void forget(File *file) {
    for (int i = 0; i < file->count; i++) free(file->changes[i].before);
    file->count = 0;
}

static void drop(File *file) {
    file->dropped = realloc(file->dropped, (size_t) (file->dropped_count + file->count + 1) * sizeof(Change));
    for (int i = 0; i < file->count; i++) {
        if (!file->changes[i].is_truncation) file->dropped[file->dropped_count++] = file->changes[i];
    }
    file->count = 0;
}

static void undo(const File *file, const Change *change) {
    require(real_ftruncate(file->fd, change->size_before) == 0, "ftruncate");
    require(real_pwrite(file->fd, change->before, (size_t) change->before_length, change->at) == change->before_length, "undo");
}

/* Undoes the last write, then restores a part of it. */
static void tear(const File *file, const Change *change) {
    char *now = malloc((size_t) change->length + PAGE);
    require(real_pread(file->fd, now, (size_t) change->length, change->at) == change->length, "pread of a torn write");
    undo(file, change);
    if (pages_reorder && draw(2) == 0) {
        report("torn: pages at %ld, %ld bytes\n", (long) change->at, (long) change->length);
        if (change->size_before < change->at + change->length) {
            require(real_ftruncate(file->fd, change->at + change->length) == 0, "ftruncate");
        }
        for (off_t at = change->at, next; at < change->at + change->length; at = next) {
            next = (at / PAGE + 1) * PAGE;
            if (next > change->at + change->length) next = change->at + change->length;
            if (draw(2) == 0) (void) !real_pwrite(file->fd, now + (at - change->at), (size_t) (next - at), at);
        }
        free(now);
        return;
    }
    off_t kept = (off_t) draw((uint64_t) change->length + 1);
    off_t sector = draw(2) == 0 ? SECTOR : PAGE;
    off_t end = ((change->at + kept) / sector + 1) * sector - change->at;
    if (end > change->length) end = change->length;
    uint64_t how = draw(4);
    if (how == 1) {
        kept = (change->at + kept) / sector * sector - change->at;
        if (kept < 0) kept = 0;
    } else if (how == 2) {
        memset(now + kept, 0, (size_t) (end - kept));
    } else if (how == 3) {
        for (off_t i = kept; i < end; i++) now[i] = (char) draw(256);
    }
    off_t length = how >= 2 ? end : kept;
    static const char *const hows[] = {"inside a sector", "between sectors", "zeros", "garbage"};
    report("torn: %s at %ld, %ld of %ld bytes\n", hows[how], (long) change->at, (long) kept, (long) change->length);
    require(real_pwrite(file->fd, now, (size_t) length, change->at) == length, "tear");
    free(now);
}

static void lose_content(File *file) {
    int count = file->count;
    int kept = count == 0 ? 0 : draw(5) == 0 ? count : (int) draw((uint64_t) count + 1);
    for (int i = count - 1; i >= kept; i--) {
        const Change *change = &file->changes[i];
        if (i == kept && !change->is_truncation && draw(3) != 0) {
            tear(file, change);
        } else {
            undo(file, change);
        }
    }
    if (count > 0) report("content: %d of %d unsynced changes kept\n", kept, count);
    off_t size = size_of(file);
    for (int i = 0; i < file->dropped_count; i++) {
        const Change *change = &file->dropped[i];
        off_t end = change->at + change->length > size ? size : change->at + change->length;
        for (off_t at = change->at; at < end; at++) {
            char old = at - change->at < change->before_length ? change->before[at - change->at] : 0;
            (void) !real_pwrite(file->fd, &old, 1, at);
        }
        report("dropped: %ld bytes at %ld are not on disk\n", (long) (end - change->at), (long) change->at);
    }
}

static void lose_name(const Name *name) {
    char removed[PATH + 64];
    snprintf(removed, sizeof removed, "%s.removed/%d", root, removed_count++);
    switch (name->kind) {
        case CREATED: case MADE: case LINKED: real_rename(name->path, removed); break;
        case RENAMED: real_rename(name->path, name->from); break;
        case REMOVED: break;
        case UNMADE: real_mkdir(name->path, 0777); break;
    }
    if (name->removed != NULL) real_rename(name->removed, name->path);
    report("name lost: %d %s\n", name->kind, name->path);
}

static void power_fails(const char *call, const char *path) {
    report("power fails at call %ld, %s of %s\n", calls, call, path);
    for (int i = 0; i < file_count; i++) lose_content(&files[i]);
    int kept = draw(4) == 0 ? name_count : (int) draw((uint64_t) name_count + 1);
    report("names: %d of %d unsynced changes kept\n", kept, name_count);
    for (int i = name_count - 1; i >= kept; i--) lose_name(&names[i]);
    _exit(POWER_FAILED);
}

/* Simulates a power failure when the file appears. Several processes can wait for the same file. */
static void *await_power_off(void *file) {
    while (access(file, F_OK) != 0) usleep(1000);
    pthread_mutex_lock(&lock);
    power_fails("power off", file);
    return NULL;
}

/* Counts a change. The power may fail at it, when the change is made but not synced. */
static void step(const char *call, const char *path) {
    const char *arm = getenv("FAULTY_POWER_ARM");
    if (arm != NULL && access(arm, F_OK) != 0) return;
    if (++calls == power_at) power_fails(call, path);
}

static bool is_fault_on(const char *path) {
    size_t end = strlen(fault_on), length = strlen(path);
    if (end == 0 || fault_on[end - 1] != '$') return strstr(path, fault_on) != NULL;
    return length >= end - 1 && strncmp(path + length - (end - 1), fault_on, end - 1) == 0;
}

/* Returns whether this call must fail. */
static bool fails(const char *what, const char *path) {
    if (strcmp(kind, what) != 0 || !is_fault_on(path)) return false;
    candidates++;
    bool is_hit = candidates >= fault_at && candidates < fault_at + fault_count;
    if (is_hit) report("fault: %s %ld of %s\n", what, candidates, path);
    return is_hit;
}

/* Returns whether the disk is nearly full now. */
static bool is_nearly_full(void) {
    bool is_now = full_file != NULL && access(full_file, F_OK) == 0;
    if (is_now && !is_full) free_bytes = space;
    is_full = is_now;
    return is_full;
}

/*
 * Reserves space for a file that grows by this many bytes, or frees space if the number is negative. Returns false if
 * there is not enough.
 */
static bool takes_space(off_t growth, const char *path) {
    if (!is_nearly_full()) return true;
    if (growth > free_bytes) {
        report("full: %ld bytes of %s, %ld are free\n", (long) growth, path, (long) free_bytes);
        return false;
    }
    free_bytes -= growth;
    return true;
}

static char *parent_of(const char *path) {
    char *parent = strdup(path);
    *strrchr(parent, '/') = 0;
    return parent;
}

static void note(int what, const char *path, const char *from, const char *removed) {
    if (name_count == name_capacity) {
        name_capacity = name_capacity * 2 + 64;
        names = realloc(names, (size_t) name_capacity * sizeof(Name));
    }
    names[name_count++] = (Name) {
        .kind = what, .directory = parent_of(path), .path = strdup(path), .from = from == NULL ? NULL : strdup(from),
        .removed = removed == NULL ? NULL : strdup(removed)};
}

/* Notes a file or directory as if this process had created it. */
static int note_copied(const char *path, const struct stat *found, int type) {
    if (strlen(path) == root_length) return 0;
    note(type == FTW_D ? MADE : CREATED, path, NULL, NULL);
    if (S_ISREG(found->st_mode) && found->st_size > 0) {
        track(path);
        File *file = &files[file_count - 1];
        remember(file, found->st_size, 0, false);
        file->changes[0] = (Change) {.length = found->st_size};
    }
    return 0;
}

static void sync_names(const char *directory) {
    int kept = 0;
    for (int i = 0; i < name_count; i++) {
        if (strcmp(names[i].directory, directory) != 0) {
            names[kept++] = names[i];
            continue;
        }
        if (names[i].removed != NULL) real_unlink(names[i].removed);
        free(names[i].directory); free(names[i].path); free(names[i].from); free(names[i].removed);
    }
    name_count = kept;
}

/* Removes a file, but keeps a copy of it for a power failure. Returns false if there is no such file. */
static bool set_aside(const char *path, char *removed) {
    snprintf(removed, PATH + 64, "%s.removed/%d", root, removed_count++);
    struct stat found;
    bool is_file = lstat(path, &found) == 0 && S_ISREG(found.st_mode);
    if (real_rename(path, removed) != 0) return false;
    if (is_file && found.st_nlink == 1) takes_space(-found.st_size, path);
    return true;
}

static int open_inside(const char *path, int flags, mode_t mode) {
    bool writes = (flags & O_ACCMODE) != O_RDONLY;
    pthread_mutex_lock(&lock);
    bool existed = access(path, F_OK) == 0;
    bool created = (flags & O_CREAT) != 0 && !existed;
    int fd;
    if (fails("nofile", path)) {
        pthread_mutex_unlock(&lock);
        errno = EMFILE;
        return -1;
    }
    if ((flags & O_DIRECT) != 0 && fails("direct", path)) {
        pthread_mutex_unlock(&lock);
        errno = EINVAL;
        return -1;
    }
    if (created && (fails("nospace", path) || fails("short", path))) {
        pthread_mutex_unlock(&lock);
        errno = ENOSPC;
        return -1;
    }
    if (existed && writes && (flags & O_TRUNC) != 0) {
        track(path);
        fd = real_open(path, flags & ~O_TRUNC, mode);
        File *file = fd < 0 ? NULL : file_of(fd);
        if (file != NULL) {
            remember(file, 0, size_of(file), true);
            takes_space(-size_of(file), path);
            require(real_ftruncate(file->fd, 0) == 0, path);
            step("truncation", path);
        }
    } else {
        fd = real_open(path, flags, mode);
        if (fd >= 0 && created) note(CREATED, path, NULL, NULL);
        if (fd >= 0 && writes) track(path);
        if (fd >= 0 && created) step("creation", path);
    }
    pthread_mutex_unlock(&lock);
    return fd;
}

#define OPEN(dirfd)                                        \
    mode_t mode = 0;                                       \
    if (flags & (O_CREAT | __O_TMPFILE)) {                 \
        va_list arguments;                                 \
        va_start(arguments, flags);                        \
        mode = va_arg(arguments, mode_t);                  \
        va_end(arguments);                                 \
    }                                                      \
    char absolute[PATH];                                   \
    if (resolve(dirfd, path, absolute)) return open_inside(absolute, flags, mode)

int open(const char *path, int flags, ...) { OPEN(AT_FDCWD); return real_open(path, flags, mode); }
int open64(const char *path, int flags, ...) { OPEN(AT_FDCWD); return real_open(path, flags | O_LARGEFILE, mode); }
int openat(int dirfd, const char *path, int flags, ...) { OPEN(dirfd); return real_openat(dirfd, path, flags, mode); }
int openat64(int dirfd, const char *path, int flags, ...) { OPEN(dirfd); return real_openat(dirfd, path, flags, mode); }

/* Makes the content of a file durable, or drops its changes if the sync fails. */
static bool sync_content(File *file, const char *path) {
    bool is_hit = fails("fsync", path);
    if (is_hit) drop(file); else forget(file);
    errno = EIO;
    return !is_hit;
}

static ssize_t write_inside(File *file, int fd, const char *bytes, size_t length, off_t at) {
    char path[PATH];
    if (!path_of(file->fd, path)) snprintf(path, sizeof path, "a file without a name");
    bool full = fails("nospace", path), is_short = fails("short", path), broken = fails("write", path);
    if (full || broken) {
        errno = broken ? EIO : ENOSPC;
        return -1;
    }
    if (is_short && (length < 2 || draw(2) == 0)) {
        errno = ENOSPC;
        return -1;
    }
    length = is_short ? 1 + draw(length - 1) : length;
    if (is_short && (fcntl(fd, F_GETFL) & O_DIRECT) != 0) {
        /* Without the page cache, only whole pages are written. */
        length = length / PAGE * PAGE;
        errno = ENOSPC;
        if (length == 0) return -1;
    }
    bool is_positioned = at >= 0;
    if (!is_positioned) at = (fcntl(fd, F_GETFL) & O_APPEND) != 0 ? size_of(file) : lseek(fd, 0, SEEK_CUR);
    off_t growth = at + (off_t) length - size_of(file);
    if (growth > 0 && !takes_space(growth, path)) {
        errno = ENOSPC;
        return -1;
    }
    remember(file, at, (off_t) length, false);
    ssize_t written = is_positioned ? real_pwrite(fd, bytes, length, at) : real_write(fd, bytes, length);
    require(written == (ssize_t) length, "write");
    step("write", path);
    return (fcntl(fd, F_GETFL) & O_DSYNC) == 0 || sync_content(file, path) ? written : -1;
}

static ssize_t write_any(int fd, const void *bytes, size_t length, off_t at) {
    if (file_count == 0) return at < 0 ? real_write(fd, bytes, length) : real_pwrite(fd, bytes, length, at);
    pthread_mutex_lock(&lock);
    File *file = file_of(fd);
    if (file == NULL) {
        /* Without the lock, because the file may be a pipe, and the call may block. */
        pthread_mutex_unlock(&lock);
        return at < 0 ? real_write(fd, bytes, length) : real_pwrite(fd, bytes, length, at);
    }
    ssize_t written = write_inside(file, fd, bytes, length, at);
    int error = errno;
    pthread_mutex_unlock(&lock);
    errno = error;
    return written;
}

ssize_t write(int fd, const void *bytes, size_t length) { return write_any(fd, bytes, length, -1); }
ssize_t pwrite(int fd, const void *bytes, size_t length, off_t at) { return write_any(fd, bytes, length, at); }
ssize_t pwrite64(int fd, const void *bytes, size_t length, off_t at) { return write_any(fd, bytes, length, at); }

ssize_t writev(int fd, const struct iovec *parts, int count) {
    pthread_mutex_lock(&lock);
    bool is_ours = file_of(fd) != NULL;
    pthread_mutex_unlock(&lock);
    if (!is_ours || count < 1) return real_writev(fd, parts, count);
    /* A short write is allowed, so only the first buffer is written. */
    return write_any(fd, parts[0].iov_base, parts[0].iov_len, -1);
}

static bool read_fails(int fd) {
    char path[PATH];
    if (kind == NULL || strcmp(kind, "read") != 0 || !path_of(fd, path)) return false;
    pthread_mutex_lock(&lock);
    bool is_hit = fails("read", path);
    pthread_mutex_unlock(&lock);
    errno = EIO;
    return is_hit;
}

ssize_t read(int fd, void *target, size_t length) { return read_fails(fd) ? -1 : real_read(fd, target, length); }
ssize_t pread(int fd, void *target, size_t length, off_t at) { return read_fails(fd) ? -1 : real_pread(fd, target, length, at); }
ssize_t pread64(int fd, void *target, size_t length, off_t at) { return read_fails(fd) ? -1 : real_pread(fd, target, length, at); }
ssize_t readv(int fd, const struct iovec *parts, int count) { return read_fails(fd) ? -1 : real_readv(fd, parts, count); }

/* The real call is slow and not needed, because the simulation decides what is on disk. */
static int sync_any(int fd, __typeof__(fsync) *real) {
    char path[PATH];
    if (!path_of(fd, path)) {
        pthread_mutex_lock(&lock);
        bool is_gone = file_of(fd) != NULL;
        pthread_mutex_unlock(&lock);
        return is_gone ? 0 : real(fd);
    }
    pthread_mutex_lock(&lock);
    step("sync", path);
    File *file = file_of(fd);
    bool is_hit = file == NULL ? fails("fsync", path) : !sync_content(file, path);
    if (!is_hit && file == NULL) sync_names(path);
    pthread_mutex_unlock(&lock);
    errno = EIO;
    return is_hit ? -1 : 0;
}

int fsync(int fd) { return sync_any(fd, real_fsync); }
int fdatasync(int fd) { return sync_any(fd, real_fdatasync); }

int ftruncate(int fd, off_t size) {
    pthread_mutex_lock(&lock);
    File *file = file_of(fd);
    if (file != NULL && size != size_of(file)) {
        off_t before = size_of(file);
        remember(file, size < before ? size : before, size < before ? before - size : size - before, true);
        if (size < before) takes_space(size - before, "a file");
    }
    int result = real_ftruncate(fd, size);
    if (file != NULL) step("truncation", "a file");
    pthread_mutex_unlock(&lock);
    return result;
}
int ftruncate64(int fd, off_t size) { return ftruncate(fd, size); }

int posix_fallocate(int fd, off_t at, off_t length) {
    pthread_mutex_lock(&lock);
    File *file = file_of(fd);
    off_t growth = file == NULL ? 0 : at + length - size_of(file);
    int result = growth > 0 && !takes_space(growth, "a file") ? ENOSPC : 0;
    if (growth > 0 && result == 0) remember(file, size_of(file), growth, true);
    if (result == 0) result = real_posix_fallocate(fd, at, length);
    pthread_mutex_unlock(&lock);
    return result;
}

/* RocksDB allocates space in advance without changing the size of the file. A later write there takes the space. */
int fallocate(int fd, int mode, off_t at, off_t length) {
    pthread_mutex_lock(&lock);
    File *file = file_of(fd);
    bool has_room = file == NULL || !is_nearly_full() || at + length - size_of(file) <= free_bytes;
    pthread_mutex_unlock(&lock);
    errno = ENOSPC;
    return has_room ? real_fallocate(fd, mode, at, length) : -1;
}

#define REPORT_SPACE(name)                                                               \
    int name(const char *path, struct name *result) {                                    \
        char absolute[PATH];                                                             \
        int failure = real_##name(path, result);                                         \
        if (failure != 0 || !resolve(AT_FDCWD, path, absolute)) return failure;          \
        pthread_mutex_lock(&lock);                                                       \
        if (is_nearly_full()) {                                                          \
            result->f_bavail = result->f_bfree = (fsblkcnt_t) free_bytes / result->f_frsize; \
        }                                                                                \
        pthread_mutex_unlock(&lock);                                                     \
        return 0;                                                                        \
    }

REPORT_SPACE(statvfs)
REPORT_SPACE(statvfs64)

static int unlink_inside(const char *path) {
    char removed[PATH + 64];
    if (strcmp(path + root_length, "/POWER") == 0) power_fails("a request", path);
    if (!set_aside(path, removed)) return -1;
    note(REMOVED, path, NULL, removed);
    step("removal", path);
    return 0;
}

static int rename_inside(const char *from, const char *to) {
    char removed[PATH + 64];
    struct stat found;
    if (lstat(from, &found) != 0) return -1;
    bool is_replaced = set_aside(to, removed);
    require(real_rename(from, to) == 0, to);
    note(RENAMED, to, from, is_replaced ? removed : NULL);
    step("renaming", to);
    return 0;
}

static int unmake_inside(const char *path) {
    if (real_rmdir(path) != 0) return -1;
    note(UNMADE, path, NULL, NULL);
    step("removal", path);
    return 0;
}

#define LOCKED(call)                     \
    {                                    \
        pthread_mutex_lock(&lock);       \
        int result = (call);             \
        int error = errno;               \
        pthread_mutex_unlock(&lock);     \
        errno = error;                   \
        return result;                   \
    }

int unlink(const char *path) {
    char absolute[PATH];
    if (!resolve(AT_FDCWD, path, absolute)) return real_unlink(path);
    LOCKED(unlink_inside(absolute))
}

int unlinkat(int dirfd, const char *path, int flags) {
    static __typeof__(unlinkat) *real;
    if (real == NULL) real = dlsym(RTLD_NEXT, "unlinkat");
    char absolute[PATH];
    if (!resolve(dirfd, path, absolute)) return real(dirfd, path, flags);
    LOCKED((flags & AT_REMOVEDIR) != 0 ? unmake_inside(absolute) : unlink_inside(absolute))
}

int remove(const char *path) {
    struct stat found;
    return lstat(path, &found) == 0 && S_ISDIR(found.st_mode) ? rmdir(path) : unlink(path);
}

int rmdir(const char *path) {
    char absolute[PATH];
    if (!resolve(AT_FDCWD, path, absolute)) return real_rmdir(path);
    LOCKED(unmake_inside(absolute))
}

int rename(const char *from, const char *to) {
    char absolute[PATH], target[PATH];
    if (!resolve(AT_FDCWD, from, absolute) || !resolve(AT_FDCWD, to, target)) return real_rename(from, to);
    LOCKED(rename_inside(absolute, target))
}

int renameat(int from_fd, const char *from, int to_fd, const char *to) {
    static __typeof__(renameat) *real;
    if (real == NULL) real = dlsym(RTLD_NEXT, "renameat");
    char absolute[PATH], target[PATH];
    if (!resolve(from_fd, from, absolute) || !resolve(to_fd, to, target)) return real(from_fd, from, to_fd, to);
    LOCKED(rename_inside(absolute, target))
}

static int make_inside(const char *path, mode_t mode) {
    if (real_mkdir(path, mode) != 0) return -1;
    if (strlen(path) > root_length) note(MADE, path, NULL, NULL);
    step("creation", path);
    return 0;
}

int mkdir(const char *path, mode_t mode) {
    char absolute[PATH];
    if (!resolve(AT_FDCWD, path, absolute)) return real_mkdir(path, mode);
    LOCKED(make_inside(absolute, mode))
}

static int link_inside(const char *from, const char *to) {
    if (real_link(from, to) != 0) return -1;
    note(LINKED, to, from, NULL);
    step("link", to);
    return 0;
}

int link(const char *from, const char *to) {
    char absolute[PATH], target[PATH];
    if (!resolve(AT_FDCWD, from, absolute) || !resolve(AT_FDCWD, to, target)) return real_link(from, to);
    LOCKED(link_inside(absolute, target))
}
