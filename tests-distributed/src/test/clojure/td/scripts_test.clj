(ns td.scripts-test
  "scripts/check and scripts/bench, in a copy of scripts/ whose checks are one line each."
  (:require [clojure.java.io :as io]
            [clojure.string :as str]
            [clojure.test :refer [deftest is]]
            [td.shell :refer [sh sh!]])
  (:import (java.io File)))

(def ^:private ^File checkout
  (.getCanonicalFile (io/file (if (.exists (io/file "scripts" "check")) "." ".."))))

(defn- write! [root path text]
  (let [file (io/file root path)]
    (io/make-parents file)
    (spit file text)
    (.setExecutable file true)))

(defn with-scripts
  "Calls f with the root of a checkout that looks built and has these scripts, {path body}."
  [scripts f]
  (let [root (str/trim (sh! "mktemp" "-d"))]
    (try
      (sh! "cp" "-RP" (io/file checkout "scripts") root)
      (write! root "pom.xml" "  <version>1</version>\n")
      (doseq [built ["dist/target/installation/cadastre-1/bin/cadastre" "bench/target/cadastre-bench-1.jar"
                     "tests-distributed/target/cadastre-tests-distributed-1.jar" "target/all-built"]]
        (write! root built ""))
      (doseq [[path body] (merge {"bench/measurements/planning" "echo measured \"$@\""} scripts)]
        (write! root path (str "#!/usr/bin/env bash\n# Summary.\n" body "\n")))
      (f root)
      (finally (sh! "rm" "-rf" root)))))

(defn- checks [& names-and-bodies]
  (update-keys (apply hash-map names-and-bodies) #(str "tests-distributed/checks/" %)))

(deftest a-failure-does-not-stop-the-run-and-only-what-has-not-passed-is-resumed
  (with-scripts (checks "a" "echo '  WRONG a write was lost'; echo FAIL; exit 1"
                        "b" "echo 'SKIPPED b: needs root'; exit 77"
                        "c" "echo size \"$@\"")
    (fn [root]
      (let [check #(apply sh (str root "/scripts/check") "--logs" (str root "/logs") "--jobs" 3 %&)
            [code out] (check "--small")]
        (is (= 1 code))
        (is (re-find #"a +FAILED +\S+  a write was lost\nb +skipped +\S+  needs root\nc +passed" out) out)
        (is (= "size --small\n" (slurp (str root "/logs/c.log"))))
        (let [[code out] (check "--small" "--resume" "--skip" "a")]
          (is (= [0 ["b started"]] [code (re-seq #"\w started" out)])))
        (is (str/includes? (second (check "--resume" "c")) "c started") "a pass at another size does not count")))))

(deftest an-unknown-name-gets-a-suggestion
  (with-scripts (checks "leader-kills" "")
    (fn [root]
      (doseq [[command typed meant] [["check" "leader-kils" "scripts/check leader-kills"]
                                     ["check" "planning" "scripts/bench planning"]
                                     ["bench" "kills" "scripts/check leader-kills"]]
              :let [[code out] (sh (str root "/scripts/" command) typed)]]
        (is (= 2 code))
        (is (str/includes? out (str "Did you mean `" meant "`?")) out)))))

(deftest concurrent-checks-get-different-ports
  (with-scripts (checks "a" "source \"${0%/*}/../../scripts/lib/common.sh\"; reserve_ports; echo $PORT; [ $# = 1 ] || \"$0\" inner")
    (fn [root]
      (is (= 2 (count (set (str/split-lines (sh! (str root "/tests-distributed/checks/a"))))))))))

(deftest every-change-of-a-source-causes-a-build
  (doseq [[change builds] {"true" false
                           "mkdir python/cadastre_fsspec/__pycache__ && touch python/cadastre_fsspec/__pycache__/a.pyc" false
                           "touch core/src/main/java/A.java" true
                           "rm core/src/main/java/A.java" true
                           "mv core/src/main/java/{A,B}.java" true
                           "touch core/src/main/resources/page.html" true
                           "touch conf/alerts.yml" true
                           "touch scripts/quickstart" true
                           "touch python/cadastre_fsspec/a.py" true}]
    (with-scripts {"core/src/main/java/A.java" ""
                   "core/src/main/resources/page.html" ""
                   "conf/alerts.yml" ""
                   "python/cadastre_fsspec/a.py" ""
                   "build" (str "cd \"${0%/*}\"; source scripts/lib/common.sh; check_tools() { :; }; maven() { :; }\n"
                                "find . -exec touch -h -d 2020-01-01 {} +\n" change "\nbuild_if_needed")}
      (fn [root]
        (is (= builds (str/includes? (sh! (str root "/build")) "Building")) change)))))
