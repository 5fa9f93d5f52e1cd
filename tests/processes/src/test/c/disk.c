/*
 * Preloaded into one process, makes what it writes to disk slow, fail, or forget. The file named by DISK says which, and
 * is read anew each time; without it the disk is as it is:
 *   a number   each fsync and fdatasync takes so many milliseconds longer
 *   "hangs"    each of them waits until the file says something else
 *   "fails"    each of them fails
 *   "power"    the machine loses power: what was not synced below the directory named by VOLUME is undone, and the
 *              process is killed
 *
 * As a file system with an ordered journal has it (ext4, XFS), a sync of a file makes its content last, and all names
 * that were changed before; an fdatasync that does not change a file's size leaves the names alone.
 */
#define _GNU_SOURCE
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <pthread.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <time.h>
#include <unistd.h>

/* One change that a loss of power undoes. */
typedef struct {
  enum { WRITTEN, CREATED, DIRECTORY_MADE, REMOVED, DIRECTORY_REMOVED, RENAMED } kind;
  dev_t device; /* of a file that was written or created */
  ino_t inode;
  int descriptor; /* to write the old content back */
  off_t offset, size; /* where that was, and how long the file */
  size_t length;
  char *content;
  char *path, *from; /* RENAMED: from there to path */
  char *kept; /* another name of the file that the change took away */
} change;

static pthread_mutex_t lock = PTHREAD_RECURSIVE_MUTEX_INITIALIZER_NP;
static change *changes;
static size_t count, room;

/* ---- which files */

static int is_ours(const char *path) {
  const char *volume = getenv("VOLUME");
  char absolute[PATH_MAX];
  if (!volume || !path) return 0;
  if (*path != '/') {
    if (!getcwd(absolute, sizeof absolute)) return 0;
    return !strncmp(absolute, volume, strlen(volume));
  }
  return !strncmp(path, volume, strlen(volume)) && path[strlen(volume)] == '/';
}

static int is_open_file_of_ours(int descriptor, struct stat *status) {
  char link[64], path[PATH_MAX];
  if (!getenv("VOLUME") || fstat(descriptor, status) || !S_ISREG(status->st_mode)) return 0;
  snprintf(link, sizeof link, "/proc/self/fd/%d", descriptor);
  ssize_t length = readlink(link, path, sizeof path - 1);
  if (length < 0) return 0;
  path[length] = 0;
  return is_ours(path);
}

/* Another name for a file, under which it outlives the change. */
static char *keep(const char *path) {
  static unsigned long number;
  char kept[PATH_MAX];
  snprintf(kept, sizeof kept, "%s/kept", getenv("VOLUME"));
  syscall(SYS_mkdir, kept, 0700);
  snprintf(kept, sizeof kept, "%s/kept/%lu", getenv("VOLUME"), number++);
  return syscall(SYS_link, path, kept) ? NULL : strdup(kept);
}

/* ---- what is remembered */

static change *add(int kind, const char *path) {
  if (count == room) changes = realloc(changes, (room = room ? 2 * room : 64) * sizeof *changes);
  change *added = &changes[count++];
  *added = (change){.kind = kind, .descriptor = -1, .path = path ? strdup(path) : NULL};
  return added;
}

static void forget(change *gone) {
  if (gone->descriptor >= 0) syscall(SYS_close, gone->descriptor);
  if (gone->kept) syscall(SYS_unlink, gone->kept);
  free(gone->content);
  free(gone->path);
  free(gone->from);
  free(gone->kept);
}

/* Remembers what a write or a truncation is about to change: the bytes from an offset on, and the size. */
static void remember(int descriptor, off_t offset, off_t length) {
  struct stat status;
  char link[64];
  if (!is_open_file_of_ours(descriptor, &status)) return;
  change *written = add(WRITTEN, NULL);
  snprintf(link, sizeof link, "/proc/self/fd/%d", descriptor);
  written->descriptor = syscall(SYS_openat, AT_FDCWD, link, O_RDWR | O_CLOEXEC);
  written->device = status.st_dev;
  written->inode = status.st_ino;
  written->offset = offset;
  written->size = status.st_size;
  if (offset < status.st_size) {
    written->length = offset + length > status.st_size ? status.st_size - offset : length;
    written->content = malloc(written->length);
    written->length = pread(written->descriptor, written->content, written->length, offset);
  }
}

static void undo(change *last) {
  switch (last->kind) {
    case WRITTEN:
      if (last->length) syscall(SYS_pwrite64, last->descriptor, last->content, last->length, last->offset);
      syscall(SYS_ftruncate, last->descriptor, last->size);
      break;
    case CREATED: syscall(SYS_unlink, last->path); break;
    case DIRECTORY_MADE: syscall(SYS_rmdir, last->path); break;
    case DIRECTORY_REMOVED: syscall(SYS_mkdir, last->path, 0755); break;
    case RENAMED: syscall(SYS_rename, last->path, last->from); break;
    case REMOVED: break;
  }
  if (last->kept) syscall(SYS_rename, last->kept, last->path);
}

static void lose_power(void) {
  pthread_mutex_lock(&lock);
  while (count) undo(&changes[--count]);
  kill(getpid(), SIGKILL);
  pause();
}

/* What lasts from now on: the content of a file, and the names if the journal is written. */
static void lasts(int descriptor, int with_names) {
  struct stat status;
  if (!getenv("VOLUME") || fstat(descriptor, &status)) return;
  for (size_t i = 0; i < count; i++) {
    change *one = &changes[i];
    int is_its = one->device == status.st_dev && one->inode == status.st_ino;
    with_names |= is_its && (one->kind == CREATED || one->size != status.st_size);
  }
  size_t left = 0;
  for (size_t i = 0; i < count; i++) {
    change one = changes[i];
    int is_its = one.device == status.st_dev && one.inode == status.st_ino;
    if (one.kind == WRITTEN ? is_its : with_names) {
      forget(&one);
    } else {
      changes[left++] = one;
    }
  }
  count = left;
}

/* ---- faults */

static void read_fault(char word[32]) {
  const char *name = getenv("DISK");
  FILE *file = name ? fopen(name, "r") : NULL;
  if (!file || fscanf(file, "%31s", word) != 1) *word = 0;
  if (file) fclose(file);
}

static int fault(void) {
  char word[32];
  for (read_fault(word); !strcmp(word, "hangs"); read_fault(word)) usleep(50000);
  if (!strcmp(word, "power")) lose_power();
  if (!strcmp(word, "fails")) return EIO;
  long millis = atol(word);
  struct timespec rest = {millis / 1000, millis % 1000 * 1000000};
  if (millis > 0) nanosleep(&rest, NULL);
  return 0;
}

static int synced(long call, int descriptor) {
  int error = fault();
  if (error) {
    errno = error;
    return -1;
  }
  pthread_mutex_lock(&lock);
  int result = (int)syscall(call, descriptor);
  if (!result) lasts(descriptor, call == SYS_fsync);
  pthread_mutex_unlock(&lock);
  return result;
}

int fsync(int descriptor) { return synced(SYS_fsync, descriptor); }

int fdatasync(int descriptor) { return synced(SYS_fdatasync, descriptor); }

/* ---- changes of content */

/* Remembers what a write changes, and writes, before any other change. A full pipe must not hold the lock. */
#define WRITE(offset, length, call)       \
  struct stat status;                     \
  if (!fstat(descriptor, &status) && !S_ISREG(status.st_mode)) return call; \
  pthread_mutex_lock(&lock);              \
  remember(descriptor, offset, length);   \
  long result = call;                     \
  pthread_mutex_unlock(&lock);            \
  return result

ssize_t write(int descriptor, const void *bytes, size_t length) {
  WRITE(lseek(descriptor, 0, SEEK_CUR), length, syscall(SYS_write, descriptor, bytes, length));
}

ssize_t writev(int descriptor, const struct iovec *parts, int number) {
  off_t length = 0;
  for (int i = 0; i < number; i++) length += parts[i].iov_len;
  WRITE(lseek(descriptor, 0, SEEK_CUR), length, syscall(SYS_writev, descriptor, parts, number));
}

ssize_t pwrite64(int descriptor, const void *bytes, size_t length, off64_t offset) {
  WRITE(offset, length, syscall(SYS_pwrite64, descriptor, bytes, length, offset));
}

int ftruncate64(int descriptor, off64_t size) {
  WRITE(size, LONG_MAX - size, syscall(SYS_ftruncate, descriptor, size));
}

/* ---- changes of names */

static int opened(const char *path, int flags, mode_t mode) {
  if (!is_ours(path)) return syscall(SYS_openat, AT_FDCWD, path, flags, mode);
  pthread_mutex_lock(&lock);
  int is_new = access(path, F_OK) != 0;
  if (!is_new && flags & O_TRUNC) {
    int old = syscall(SYS_openat, AT_FDCWD, path, O_RDWR | O_CLOEXEC);
    if (old >= 0) remember(old, 0, LONG_MAX);
    if (old >= 0) syscall(SYS_close, old);
  }
  int descriptor = syscall(SYS_openat, AT_FDCWD, path, flags, mode);
  int error = errno;
  struct stat status;
  if (is_new && descriptor >= 0 && !fstat(descriptor, &status)) {
    change *created = add(CREATED, path);
    created->device = status.st_dev;
    created->inode = status.st_ino;
  }
  pthread_mutex_unlock(&lock);
  errno = error;
  return descriptor;
}

#define OPENED(path, flags)                \
  va_list rest;                            \
  va_start(rest, flags);                   \
  mode_t mode = va_arg(rest, unsigned);    \
  va_end(rest);                            \
  return opened(path, flags, flags &O_CREAT ? mode : 0)

int open(const char *path, int flags, ...) { OPENED(path, flags); }

int open64(const char *path, int flags, ...) { OPENED(path, flags); }

/* Ends a change of a name; one that failed is none. */
static int named(long result, size_t before) {
  int error = errno;
  while (result && count > before) forget(&changes[--count]);
  pthread_mutex_unlock(&lock);
  errno = error;
  return result;
}

int unlink(const char *path) {
  pthread_mutex_lock(&lock);
  size_t before = count;
  char *kept = is_ours(path) ? keep(path) : NULL;
  if (kept) add(REMOVED, path)->kept = kept;
  return named(syscall(SYS_unlink, path), before);
}

int rmdir(const char *path) {
  pthread_mutex_lock(&lock);
  size_t before = count;
  if (is_ours(path)) add(DIRECTORY_REMOVED, path);
  return named(syscall(SYS_rmdir, path), before);
}

int remove(const char *path) {
  int result = unlink(path);
  return result && (errno == EISDIR || errno == EPERM) ? rmdir(path) : result;
}

int mkdir(const char *path, mode_t mode) {
  pthread_mutex_lock(&lock);
  size_t before = count;
  if (is_ours(path)) add(DIRECTORY_MADE, path);
  return named(syscall(SYS_mkdir, path, mode), before);
}

int rename(const char *from, const char *to) {
  pthread_mutex_lock(&lock);
  size_t before = count;
  if (is_ours(to)) {
    char *kept = keep(to);
    change *renamed = add(RENAMED, to);
    renamed->from = strdup(from);
    renamed->kept = kept;
  }
  return named(syscall(SYS_rename, from, to), before);
}

/* What an earlier process had kept, which was only killed. */
__attribute__((constructor)) static void clear(void) {
  char kept[PATH_MAX], path[PATH_MAX + 256];
  if (!getenv("VOLUME")) return;
  snprintf(kept, sizeof kept, "%s/kept", getenv("VOLUME"));
  DIR *directory = opendir(kept);
  for (struct dirent *file; directory && (file = readdir(directory));) {
    snprintf(path, sizeof path, "%s/%s", kept, file->d_name);
    if (*file->d_name != '.') syscall(SYS_unlink, path);
  }
  if (directory) closedir(directory);
}
