/* For LD_PRELOAD: delays each write to a write-ahead log of RocksDB while the file $SLOW_LOG_SWITCH exists,
   and blocks it while the file $STALLED_LOG_SWITCH exists. */
#define _GNU_SOURCE
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

#define DELAY_MICROS 200000

static int is_write_ahead_log(int descriptor) {
  char link[32];
  char path[4096] = {0};
  snprintf(link, sizeof link, "/proc/self/fd/%d", descriptor);
  return readlink(link, path, sizeof path - 1) > 0 && strstr(path, "/records/") && strstr(path, ".log");
}

static int is_on(const char *variable) {
  const char *file = getenv(variable);
  return file && access(file, F_OK) == 0;
}

ssize_t write(int descriptor, const void *bytes, size_t count) {
  if (is_on("SLOW_LOG_SWITCH") && is_write_ahead_log(descriptor)) {
    usleep(DELAY_MICROS);
  }
  while (is_on("STALLED_LOG_SWITCH") && is_write_ahead_log(descriptor)) {
    usleep(DELAY_MICROS);
  }
  return syscall(SYS_write, descriptor, bytes, count);
}
