(ns td.test-class-test
  "What `scripts/test CLASS` builds, in a checkout of one module whose Maven, javac and java only print their calls."
  (:require [clojure.java.io :as io]
            [clojure.string :as str]
            [clojure.test :refer [deftest is]]
            [td.scripts-test :refer [with-scripts]]
            [td.shell :refer [sh sh!]]))

(def ^:private files
  {"bin/mvn" "status=m/target/maven-status/compiler/compile/default
              mkdir -p m/target/test-classes $status
              find \"$PWD/m/src\" -name '*.java' | tee $status/inputFiles.lst >$status/createdFiles.lst
              [ ! -e compile-error ] || { : >$status/createdFiles.lst; rm compile-error; exit 1; }
              [ ! -e edit-during-build ] || { touch -d \"@$(date +%s.%N)\" m/src/main/java/p/Limits.java; rm edit-during-build; }
              echo library.jar >m/target/test-class-path"
   "bin/javac" "[ $1 = -version ] && echo javac 25 || printf '%s\\n' \"$@\" | grep -o '[A-Za-z]*[.]java$'"
   "bin/java" "queue=${*: -2:1}
               while read -r name; do
                 mkdir \"$queue/$name\"
                 if [[ $name == *#typo ]]; then echo 0 0 0; else echo 1 0 0; fi >\"$queue/$name/result\"
               done <\"$queue/classes\""
   "m/pom.xml" ""
   "m/src/main/java/p/Limits.java" "class Limits { static final int MAX = 5; }"
   "m/src/main/java/q/Inliner.java" "Limits.MAX"
   "m/src/main/java/q/Caller.java" "Limits.check()"
   "m/src/test/java/p/LimitsTest.java" "new Limits()"})

(defn- with-module
  "Calls f with the root, and a function that returns the exit code and output of scripts/test."
  [f]
  (with-scripts files
    (fn [root]
      (spit (io/file root "pom.xml") "<module>m</module>\n" :append true)
      (sh! "find" root "-exec" "touch" "-h" "-d" "1 hour ago" "{}" "+")
      (f root #(apply sh "env" "-u" "JAVA_HOME" (str "TMPDIR=" root) (str "PATH=" root "/bin:" (System/getenv "PATH"))
                      (str root "/scripts/test") %&)))))

(defn- compiled [[_ out]] (set (re-seq #"\w+(?=\.java)" out)))

(defn- ran-maven? [[_ out]] (str/includes? out "Building m"))

(deftest an-edit-during-the-build-is-compiled-with-its-package-and-the-users-of-its-constants
  (with-module
    (fn [root run]
      (spit (io/file root "edit-during-build") "")
      (is (= #{"Limits" "LimitsTest" "Inliner"} (compiled (run "LimitsTest")))))))

(deftest a-deleted-source-needs-maven
  (with-module
    (fn [root run]
      (let [added (io/file root "m/src/main/java/p/Added.java")]
        (run "LimitsTest")
        (io/delete-file (io/file root "m/src/main/java/q/Caller.java"))
        (is (ran-maven? (run "LimitsTest")))
        (spit added "")
        (is (= #{"Added"} (compiled (run "LimitsTest"))))
        (io/delete-file added)
        (is (= [true false] (mapv ran-maven? [(run "LimitsTest") (run "LimitsTest")])))))))

(deftest a-failed-build-is-repeated
  (with-module
    (fn [root run]
      (run "LimitsTest")
      (io/delete-file (io/file root "m/src/main/java/q/Caller.java"))
      (spit (io/file root "compile-error") "")
      (is (= 1 (first (run "LimitsTest"))))
      (is (ran-maven? (run "LimitsTest"))))))

(deftest a-mistyped-method-fails-beside-a-test-that-passes
  (with-module
    (fn [_ run]
      (let [[code out] (run "LimitsTest" "LimitsTest#typo")]
        (is (= 1 code))
        (is (str/includes? out "'LimitsTest#typo' selects no test") out)))))
