(ns td.shell
  "Commands of this machine."
  (:require [clojure.java.io :as io]
            [clojure.string :as str])
  (:import (java.io File)
           (java.util.concurrent TimeUnit)))

(defn sh "[exit-code output] of a command that takes at most a minute." [& words]
  (let [process (.start (doto (ProcessBuilder. ^java.util.List (mapv str words)) (.redirectErrorStream true)))
        out (slurp (.getInputStream process))]
    (if (.waitFor process 60 TimeUnit/SECONDS)
      [(.exitValue process) out]
      (do (.destroyForcibly process)
          [-1 (str out " (not done within a minute)")]))))

(defn sh! "The output of a command; throws if it fails." [& words]
  (let [[code out] (apply sh words)]
    (when-not (zero? code)
      (throw (IllegalStateException. (str (str/join " " words) ": exit code " code ": " out))))
    out))

(defn library!
  "Compiles C source to a library for LD_PRELOAD in this directory. Returns its path."
  [^File dir name text]
  (.mkdirs dir)
  (let [source (io/file dir (str name ".c"))
        library (io/file dir (str name ".so"))]
    (spit source text)
    (sh! "cc" "-shared" "-fPIC" "-O" "-o" library source "-ldl")
    (.getAbsolutePath library)))
