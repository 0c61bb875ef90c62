/*
 * Makes a local disk as slow as a network disk, for tools/bench/run disk. Load it with LD_PRELOAD.
 * While the file that SLOW_DISK_FLAG names exists, each read of a RocksDB table file takes 1 ms longer.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

static const struct timespec DELAY = {.tv_nsec = 1000000};

static bool is_table_file(int descriptor) {
  char link[32];
  char path[4096];
  snprintf(link, sizeof link, "/proc/self/fd/%d", descriptor);
  ssize_t length = readlink(link, path, sizeof path);
  return length >= 5 && (memcmp(path + length - 4, ".sst", 4) == 0 || memcmp(path + length - 5, ".blob", 5) == 0);
}

static void delay(int descriptor) {
  int error = errno;
  const char *flag = getenv("SLOW_DISK_FLAG");
  if (flag != NULL && access(flag, F_OK) == 0 && is_table_file(descriptor)) {
    nanosleep(&DELAY, NULL);
  }
  errno = error;
}

ssize_t pread64(int descriptor, void *buffer, size_t count, off64_t offset) {
  static ssize_t (*next)(int, void *, size_t, off64_t);
  if (next == NULL) {
    next = dlsym(RTLD_NEXT, "pread64");
  }
  delay(descriptor);
  return next(descriptor, buffer, count, offset);
}

ssize_t pread(int descriptor, void *buffer, size_t count, off_t offset) {
  return pread64(descriptor, buffer, count, offset);
}
