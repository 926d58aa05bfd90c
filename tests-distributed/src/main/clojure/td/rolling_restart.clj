(ns td.rolling-restart
  "The proofs that nobody who calls notices a rolling restart or an upgrade, and that a migration loses nothing."
  (:require [clojure.java.io :as io]
            [clojure.string :as str]
            [td.checker :as checker]
            [td.cluster :as cluster]
            [td.core :as core]
            [td.history :as history]
            [td.namespace-client :as nc]
            [td.proof :as proof]
            [td.workload :as workload])
  (:import (io.cadastre.client MetadataClient)
           (io.cadastre.core.api.proto CountResult ReportLine)
           (io.cadastre.core.error ErrorCode ErrorCode$Fault)
           (io.cadastre.journal.record FormatVersion)))

(defn- failed-by-cluster? [{:keys [type error]}]
  (or (= :info type)
      (when-let [[code] error]
        (= ErrorCode$Fault/CLUSTER (.fault (ErrorCode/byName (name code)))))))

(defn- no-call-failed [_ history]
  (let [failed (filter failed-by-cluster? (history/operations history))]
    {:valid? (empty? failed)
     :count (count failed)
     :first (vec (take 5 failed))}))

(defn- rolls [history] (map :value (filter #(= :roll (:f %)) (history/faults history))))

(defn- all-each-time [masters]
  (fn [_ history]
    (let [done (rolls history)]
      {:valid? (every? #(= masters (count (set (:restarted %)))) done)
       :rolls (vec done)})))

(defn- planned
  "A test of this many rolling restarts, under 16 writers."
  [options name {:keys [rolls rate then checkers] :or {rate 400}}]
  (proof/test-map options name (workload/mixed)
                  {:concurrency 16
                   :rate rate
                   :java-options cluster/restarted-java-options
                   :faults (concat (proof/load-for 10)
                                   (mapcat (fn [f] [(proof/fault f) (proof/load-for 2)])
                                           (concat (repeat rolls :roll) then))
                                   [proof/stop-load])
                   :checkers (assoc checkers
                                    :gaps (checker/write-gaps #{:roll})
                                    :calls no-call-failed
                                    :rolls (all-each-time 3)
                                    :faults (checker/faults-happened {:roll rolls}))}))

(defn- proven [title test]
  (let [{:keys [calls rolls gaps stalls] :as results} (core/run-test! (proof/replicas-too test))]
    {:verdict (proof/verdict results)
     :results results
     :lines (concat
             [title]
             (proof/kept-rows results)
             (proof/rows "calls that the cluster failed" (:count calls)
                         "order of the restarts" (pr-str (map :restarted (:rolls rolls)))
                         "time for all masters, ms" (pr-str (map :took-ms (:rolls rolls)))
                         "longest time without a write in each round, ms" (pr-str (:all-ms gaps))
                         "of these p50, p95" (format "%.0f, %.0f" (:p50-ms gaps) (:p95-ms gaps))
                         "stalls of this machine: longest, ms; over 100 ms" (str (:max-ms stalls) "; " (:over-100-ms stalls))))}))

(defn rolling-restart [{:keys [small] :as options}]
  (proven "scripts/roll restarts all masters, one after the other, under 16 writers"
          (planned options "rolling-restart" {:rolls (if small 1 10)})))

(defn- reported [{:keys [^MetadataClient admin masters]} key]
  (some (fn [^ReportLine line] (when (= key (.getKey line)) (.getValue line)))
        (.getLinesList (.report (.admin admin) ^String (first masters)))))

(defn- format-level [test] (parse-long (reported test "format level")))

(defn- first-format-level
  "A master reports level 0 until it has applied the cluster's first entry."
  [test]
  (cluster/await-true "the release's format level" cluster/hang-s #(pos? (format-level test)))
  (format-level test))

(defn- compare-totals
  "Compares the count of every directory with a recursive listing. The namespace must be at rest."
  [{:keys [^MetadataClient admin]}]
  (let [entries (:answer (nc/invoke-with admin {:f :list :value {:path "/" :recursive? true}}))
        directories (cons "/" (for [[path {:keys [kind]}] entries :when (= :dir kind)] path))
        wrong (for [^String directory directories
                    :let [prefix (if (= "/" directory) directory (str directory "/"))
                          below (for [[path status] entries :when (str/starts-with? path prefix)] status)
                          kinds (frequencies (map :kind below))
                          listed [(:file kinds 0) (inc (:dir kinds 0)) (reduce + (keep :size below))]
                          ^CountResult totals (.value (.count admin directory))
                          counted [(.getFiles totals) (.getDirectories totals) (.getBytes totals)]]
                    :when (not= listed counted)]
                {:path directory :listed listed :counted counted})]
    {:valid? (and (boolean (seq entries)) (empty? wrong))
     :directories (count directories)
     :wrong (count wrong)
     :first (vec (take 5 wrong))}))

(defn- await-upgrade [test]
  (cluster/await-true "this checkout's format level" cluster/hang-s #(= FormatVersion/LEVEL (format-level test)))
  (cluster/await-level (:admin test) (cluster/started (:cluster test)) cluster/hang-s)
  {:totals (compare-totals test)})

(defn- from-release
  "Runs a test whose masters begin on the release, and end with this checkout's format level and correct totals."
  [{:keys [release]} run test]
  (assert release "--release DIR is needed; `scripts/check upgrade` builds the releases")
  (let [first-level (promise)
        result (run (-> test
                        (assoc-in [:cluster :first-class-path] (str (.getAbsolutePath (io/file release)) "/lib/*"))
                        (assoc :before #(deliver first-level (first-format-level %))
                               :after await-upgrade)))
        totals (get-in result [:results :totals])]
    (update result :lines concat
            (proof/rows "format level of the release; of this checkout" (str @first-level "; " FormatVersion/LEVEL)
                        "directories; those whose totals differ from a listing" (str (:directories totals) "; " (:wrong totals))))))

(def ^:private totals-checker {:totals (fn [test _] (:totals test {:valid? :unknown}))})

(defn- test-name [prefix {:keys [release]}] (str prefix (some-> release io/file .getName)))

(defn upgrade
  "The last release may have a lower format level than this checkout, or the same."
  [options]
  (from-release options
                (partial proven "A cluster of the last release rolls to this one under 16 writers")
                (planned options (test-name "upgrade-" options)
                         {:rolls 1 :rate proof/gentle-rate :then [:finalize] :checkers totals-checker})))

(defn migration [options]
  (from-release options
                (fn [test]
                  (let [results (core/run-test! (proof/replicas-too test))]
                    {:verdict (proof/verdict results)
                     :results results
                     :lines (cons "A cluster of an older release is killed under 16 writers, and starts on this one"
                                  (proof/kept-rows results))}))
                (proof/test-map options (test-name "migration-" options) (workload/mixed-without-listings)
                                {:concurrency 16
                                 :rate proof/gentle-rate
                                 :java-options cluster/restarted-java-options
                                 :faults (concat (proof/load-for 10)
                                                 (map proof/fault [:kill-all :restart :finalize])
                                                 (proof/load-for 5)
                                                 [proof/stop-load])
                                 :checkers (assoc totals-checker :faults (checker/faults-happened {:kill-all 1 :restart 1}))})))
