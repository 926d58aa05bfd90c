(ns td.disk
  "A file system of its own for a node, in a file, and its faults: it loses what was not synced, freezes, is slow or fills.
  A fault refuses any directory but a volume that this process has mounted. Needs root."
  (:require [clojure.java.io :as io]
            [td.shell :refer [library! sh sh!]])
  (:import (java.io BufferedReader File RandomAccessFile)))

(def ^:private size "768M")

(def ^:private volumes "The directories on which this process has mounted an image." (atom #{}))

(defn- check-own! [dir]
  (when-not (@volumes dir)
    (throw (IllegalArgumentException. (str dir " is not a volume of this run")))))

(defn mount! [^File image ^File dir]
  (sh! "mount" "-o" "loop" image dir)
  (swap! volumes conj dir))

(defn unmount! [^File dir]
  (when (@volumes dir)
    (sh! "umount" dir)
    (swap! volumes disj dir)))

(defn unmount-keeping!
  "Unmounts a volume, and leaves a copy of its files in the directory."
  [^File dir]
  (when (@volumes dir)
    (let [copy (io/file (str dir ".copy"))]
      (sh! "cp" "-a" dir copy)
      (unmount! dir)
      (sh! "mv" "-T" copy dir))))

(defn make! [^File image ^File dir]
  (sh! "truncate" "-s" size image)
  (sh! "mkfs.ext4" "-q" "-F" "-E" "lazy_itable_init=0,lazy_journal_init=0" image)
  (mount! image dir)
  ;; What follows must find a file system that is on its disk.
  (sh! "sync" "-f" dir))

(def ^:private cut-off
  ;; EXT4_IOC_SHUTDOWN with EXT4_GOING_FLAGS_NOLOGFLUSH: nothing more reaches the disk, the file system's own journal too.
  "import fcntl, os, struct, sys
for path in sys.argv[1:]:
    fd = os.open(path, os.O_RDONLY)
    fcntl.ioctl(fd, 0x8004587d, struct.pack('I', 2))
    os.close(fd)
")

(defn cut-off!
  "Like pulling the plug of these file systems."
  [dirs]
  (run! check-own! dirs)
  (apply sh! "python3" "-c" cut-off dirs))

(defn remount!
  "After cut-off!, once nobody has it open: what was not synced is gone."
  [^File dir]
  (unmount! dir)
  (mount! (io/file (.getParentFile dir) "disk.img") dir))

;; A child process holds each freeze until its standard input closes, so the volume thaws even if the harness is killed.
(def ^:private freezer
  "trap '' HUP INT TERM PIPE
fsfreeze -f \"$1\" || exit
echo frozen
while read -r ${2:+-t \"$2\"}; [ $? -gt 128 ]; do fsfreeze -u \"$1\"; sleep 0.05; fsfreeze -f \"$1\"; done
fsfreeze -u \"$1\"")

(def ^:private freezers "{directory process}" (atom {}))

(defn freeze!
  "The volume completes no write until `thaw!`. With seconds, it completes the waiting writes at that interval."
  [^File dir & [seconds]]
  (check-own! dir)
  (let [process (.start (doto (ProcessBuilder. ^java.util.List ["setsid" "bash" "-c" freezer "freezer" (str dir) (str seconds)])
                          (.redirectErrorStream true)))
        _ (swap! freezers assoc dir process)
        line (.readLine ^BufferedReader (io/reader (.getInputStream process)))]
    (when-not (= "frozen" line)
      (throw (IllegalStateException. (str "cannot freeze " dir ": " line))))))

(defn thaw! "Does nothing if the volume is not frozen." [^File dir]
  (when-let [^Process process (@freezers dir)]
    (.close (.getOutputStream process))
    (.waitFor process)
    (swap! freezers dissoc dir)))

(defn fill!
  "Takes all free space of the volume. Returns a function that frees it."
  [^File dir]
  (check-own! dir)
  (let [filler (io/file dir "filler")]
    ;; Both commands end with ENOSPC. The second one takes the blocks that the first one leaves.
    (sh "fallocate" "-l" size filler)
    (sh "dd" "if=/dev/zero" (str "of=" filler) "bs=1k" "oflag=append" "conv=notrunc")
    (when (< (* 1024 1024) (.getUsableSpace dir))
      (throw (IllegalStateException. (str "cannot fill " dir))))
    #(io/delete-file filler)))

(defn corrupt!
  "Inverts 16 bytes of a file on the volume, a third into its contents; preallocated zeros do not count. Returns a function that
  restores the bytes, even if the file was renamed, unless they were overwritten or truncated."
  [^File dir ^File file]
  (check-own! dir)
  (assert (.startsWith (.toPath file) (.toPath dir)))
  (let [open (RandomAccessFile. file "rw")
        read-at (fn [position length] (let [bytes (byte-array length)] (doto open (.seek position) (.read bytes)) bytes))
        write-at (fn [position bytes] (doto open (.seek position) (.write (byte-array bytes))))
        ^bytes contents (read-at 0 (.length open))
        position (quot (loop [i (dec (alength contents))] (if (zero? (aget contents i)) (recur (dec i)) i)) 3)
        original (vec (read-at position 16))
        damaged (mapv bit-not original)]
    (write-at position damaged)
    #(with-open [_ open]
       (when (= damaged (vec (read-at position 16))) (write-at position original)))))

;; Ratis' unsafe flush still syncs, right behind the answer: on a quick disk a power cut would have to hit a gap of a
;; millisecond on three masters at once. So the control drops that sync too.
(def ^:private no-sync
  "#define _GNU_SOURCE
#include <dlfcn.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>
int fdatasync(int fd) {
  static int (*real)(int);
  char link[64], name[4096];
  ssize_t length;
  if (!real) real = (int (*)(int)) dlsym(RTLD_NEXT, \"fdatasync\");
  snprintf(link, sizeof link, \"/proc/self/fd/%d\", fd);
  length = readlink(link, name, sizeof name - 1);
  name[length < 0 ? 0 : length] = 0;
  return strstr(name, \"log_inprogress\") ? 0 : real(fd);
}
")

(defn no-sync!
  "Builds a library that, preloaded into a master, lets the syncs of the Raft log do nothing; gives its path. Needs a C compiler."
  [^File dir]
  (library! dir "no-sync" no-sync))

(defn unavailable
  "Why power cuts cannot be played here, or nil if they can: that takes root, loop devices, mkfs.ext4, python3, and a C
  compiler for the control."
  []
  (let [dir (doto (File/createTempFile "td-" ".probe") .delete .mkdirs)
        image (io/file dir "disk.img")
        at (doto (io/file dir "disk") .mkdirs)]
    (try
      (sh! "python3" "--version")
      (sh! "cc" "--version")
      (make! image at)
      (cut-off! [at])
      (remount! at)
      nil
      (catch Exception e (.getMessage e))
      (finally
        (try (unmount! at) (catch Exception _))
        (run! #(.delete ^File %) (reverse (file-seq dir)))))))
