(ns td.installation
  "The class path and the class archive of masters. scripts/lib/jepsen names the installation's lib directory in the property
  td.libraries, unless it runs a release, whose classes may have other names. Without it, masters get the harness's class path."
  (:require [clojure.string :as str])
  (:import (clojure.lang Reflector)
           (java.io File)))

(def ^:private own-class-path (System/getProperty "java.class.path"))

(def ^:private libraries (not-empty (System/getProperty "td.libraries")))

(defn- entries [keep?]
  (str/join File/pathSeparator (filter keep? (str/split own-class-path (re-pattern File/pathSeparator)))))

(def class-path
  "The archive applies only if this begins with the jars that it was made from."
  (if libraries
    (entries #(str/starts-with? % (str libraries "/")))
    own-class-path))

(defn log-option
  ([] (log-option (System/getProperty "td.log4j2" "conf/log4j2.xml")))
  ([file] (str "-Dlog4j2.configurationFile=" file)))

(def archive-options
  "A delay of the JVM options for the archive that `cadastre local start` uses too. It halves the CPU time of a start."
  (delay
   (when libraries
     (let [jars (entries #(= libraries (.getParent (File. ^String %))))
           archive (Reflector/invokeConstructor (Class/forName "io.cadastre.cli.local.ClassArchive") (object-array [jars]))]
       (Reflector/invokeInstanceMethod archive "prepare" (object-array [[(log-option)]]))
       (Reflector/invokeNoArgInstanceMember archive "options")))))
