/* For LD_PRELOAD on Linux: adds DELAY_MS to every sync, and to every write at a position in a file that was opened with O_DSYNC. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <sys/uio.h>
#include <time.h>
#include <unistd.h>

static void wait_for_disk(void) {
  struct timespec left = {0, DELAY_MS * 1000000L};
  while (nanosleep(&left, &left) != 0) continue;
}

static int writes_durably(int descriptor) {
  int flags = fcntl(descriptor, F_GETFL);
  return flags != -1 && (flags & O_DSYNC) != 0;
}

/* The body of a function that passes its arguments on to the C library. */
#define DELAYED_IF(condition, name, ...)                 \
  static __typeof__(name) *real;                         \
  if (real == NULL) real = dlsym(RTLD_NEXT, #name);      \
  if (condition) wait_for_disk();                        \
  return real(__VA_ARGS__)

int fsync(int descriptor) {
  DELAYED_IF(1, fsync, descriptor);
}

int fdatasync(int descriptor) {
  DELAYED_IF(1, fdatasync, descriptor);
}

ssize_t pwrite64(int descriptor, const void *data, size_t size, off64_t position) {
  DELAYED_IF(writes_durably(descriptor), pwrite64, descriptor, data, size, position);
}

ssize_t pwritev64(int descriptor, const struct iovec *buffers, int count, off64_t position) {
  DELAYED_IF(writes_durably(descriptor), pwritev64, descriptor, buffers, count, position);
}
