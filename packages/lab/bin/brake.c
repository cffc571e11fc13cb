/*
 * Slows down busy loops around a socket. The lab compiles this file and preloads it into programs.
 *
 * Many programs go on reading from a closed connection, with one thread for each. A low priority
 * does not help them, because their own working threads wait behind the spinning ones. So a thread
 * sleeps after many calls in a row that brought nothing. The results of the calls do not change.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <stddef.h>
#include <sys/types.h>
#include <time.h>

static const int idle_calls_max = 20;
/* Other connections may be waiting in the same loop, unless it only reads from a closed one. */
static const struct timespec polling_pause = {0, 2000000}, closed_pause = {0, 100000000};

static __thread int idle_calls, last_file;

static void after_call(long result, int file) {
  int error = errno;
  int is_closed = file >= 0 && file == last_file && (result == 0 || error != EAGAIN);
  last_file = file;
  if (result > 0) idle_calls = 0;
  else if (idle_calls < idle_calls_max) idle_calls += 1;
  else nanosleep(is_closed ? &closed_pause : &polling_pause, NULL);
  errno = error;
}

#define WRAP(type, name, file, parameters, arguments) \
  type name parameters { \
    static type(*real) parameters; \
    if (real == NULL) real = dlsym(RTLD_NEXT, #name); \
    type result = real arguments; \
    after_call(result, file); \
    return result; \
  }

WRAP(ssize_t, read, fd, (int fd, void *to, size_t size), (fd, to, size))
WRAP(ssize_t, recv, fd, (int fd, void *to, size_t size, int flags), (fd, to, size, flags))
WRAP(int, epoll_wait, -1, (int fd, void *events, int count, int ms), (fd, events, count, ms))
