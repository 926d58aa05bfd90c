(ns td.clock
  "A wall clock that jumps while a master runs. A preloaded library adds the seconds that it finds in a mapped file. The monotonic
  clock and the times of files stay right."
  (:require [clojure.java.io :as io]
            [td.shell :refer [library!]])
  (:import (java.io File RandomAccessFile)
           (java.nio ByteBuffer ByteOrder)))

(def ^:private source
  "#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>
static volatile int64_t *offset;
static int (*real_get)(clockid_t, struct timespec *);
static int (*real_wait)(pthread_cond_t *, pthread_mutex_t *, const struct timespec *);
__attribute__((constructor)) static void start(void) {
  int fd = open(getenv(\"TD_CLOCK\"), O_RDONLY);
  offset = mmap(0, sizeof *offset, PROT_READ, MAP_SHARED, fd, 0);
  if (offset == MAP_FAILED) abort();
  close(fd);
  real_wait = dlvsym(RTLD_NEXT, \"pthread_cond_timedwait\", \"GLIBC_2.3.2\");
  if (!real_wait) real_wait = dlsym(RTLD_NEXT, \"pthread_cond_timedwait\");
  real_get = dlsym(RTLD_NEXT, \"clock_gettime\");
}
int clock_gettime(clockid_t id, struct timespec *t) {
  if (!real_get) start();
  int result = real_get(id, t);
  if (result == 0 && (id == CLOCK_REALTIME || id == CLOCK_REALTIME_COARSE)) t->tv_sec += *offset;
  return result;
}
int gettimeofday(struct timeval *restrict v, void *restrict zone) {
  struct timespec t;
  clock_gettime(CLOCK_REALTIME, &t);
  v->tv_sec = t.tv_sec;
  v->tv_usec = t.tv_nsec / 1000;
  return 0;
}
time_t time(time_t *result) {
  struct timespec t;
  clock_gettime(CLOCK_REALTIME, &t);
  if (result) *result = t.tv_sec;
  return t.tv_sec;
}
/* The kernel compares a deadline with the true time. A deadline beyond 30 years is one of the wall clock. */
int pthread_cond_timedwait(pthread_cond_t *condition, pthread_mutex_t *mutex, const struct timespec *deadline) {
  if (!real_get) start();
  struct timespec t = *deadline;
  if (t.tv_sec > 1000000000) t.tv_sec -= *offset;
  return real_wait(condition, mutex, &t);
}
")

(defn build! "Returns the path of the library. Needs a C compiler." [dir] (library! dir "clock" source))

(defn- offset-file ^File [node] (io/file (:dir node) "clock-offset"))

(defn set-offset! [node seconds]
  (with-open [file (RandomAccessFile. (offset-file node) "rw")]
    (.write file (-> (ByteBuffer/allocate 8) (.order (ByteOrder/nativeOrder)) (.putLong seconds) .array))))

(defn environment!
  "Gives a node a clock that is right. Returns the environment in which its process uses that clock."
  [library node]
  (io/make-parents (offset-file node))
  (set-offset! node 0)
  {"LD_PRELOAD" library "TD_CLOCK" (str (offset-file node))})
