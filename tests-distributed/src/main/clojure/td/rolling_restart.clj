(ns td.rolling-restart
  "The proofs that nobody who calls notices a rolling restart, a hand-over of leadership, or an upgrade."
  (:require [td.checker :as checker]
            [td.cluster :as cluster]
            [td.core :as core]
            [td.generator :as gen]
            [td.history :as history]
            [td.proof :as proof]
            [td.workload :as workload])
  (:import (io.cadastre.client MetadataClient)
           (io.cadastre.core.api.proto ReportLine)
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
  "A test of so many hand-overs, then so many rolls, under 16 writers."
  [options name {:keys [transfers rolls rate most-ms checkers] :or {transfers 0 rate 400}}]
  (proof/test-map options name (workload/mixed)
                  {:concurrency 16
                   :rate rate
                   :java-options cluster/restarted-java-options
                   :faults (concat [(gen/sleep 10)]
                                   (mapcat (fn [f] [(proof/fault f) (gen/sleep 2)])
                                           (concat (repeat transfers :transfer) (repeat rolls :roll)))
                                   [proof/stop-load])
                   :checkers (merge {:gaps (checker/write-gaps #{:roll :transfer} most-ms)
                                     :calls no-call-failed
                                     :rolls (all-each-time 3)
                                     :faults (checker/faults-happened {:roll rolls :transfer transfers})}
                                    checkers)}))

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
  (let [most-ms (if small 3000 1000)]
    (proven (str "All masters are restarted one after the other by scripts/roll, under 16 writers; no gap above " most-ms " ms")
            (planned options "rolling-restart" {:rolls (if small 1 10) :most-ms most-ms}))))

(defn- mostly-within [most-ms]
  (fn [test history]
    (let [{:keys [p95-ms]} ((checker/write-gaps #{:roll :transfer} most-ms) test history)]
      {:valid? (boolean (some-> p95-ms (<= most-ms)))})))

(defn hand-over [{:keys [small] :as options}]
  (let [[transfers p95-ms] (if small [5 3000] [50 300])]
    (proven (str transfers " hand-overs of leadership and a roll, under 16 writers; p95 of the gaps at most " p95-ms " ms")
            (planned options "hand-over" {:transfers transfers :rolls 1 :rate proof/gentle-rate :most-ms 3000 :checkers {:p95 (mostly-within p95-ms)}}))))

(defn- format-level [{:keys [^MetadataClient admin masters]}]
  (some (fn [^ReportLine line] (when (= "format level" (.getKey line)) (parse-long (.getValue line))))
        (.getLinesList (.report (.admin admin) ^String (first masters)))))

(defn upgrade
  "The earlier release may stop without a hand-over, so a gap may be as long as that of a kill."
  [{:keys [release] :as options}]
  (assert release "--release DIR is needed; scripts/prove/upgrade builds one")
  (proven "A cluster of an earlier release rolls to this one under 16 writers, and raises its format level; no gap above 3000 ms"
          (-> (planned options "upgrade" {:rolls 1 :rate proof/gentle-rate :most-ms 3000})
              (assoc-in [:cluster :first-class-path] (str release "/lib/*"))
              (assoc :before #(assert (< (format-level %) FormatVersion/LEVEL) "the release has this one's format level")
                     :after (fn [test]
                              (cluster/await-true "the new format level" 60 #(= FormatVersion/LEVEL (format-level test)))
                              {})))))
