(ns td.late-delivery
  "The proof that calls over HTTP are linearizable while requests arrive late or twice, and masters are killed, paused and
  partitioned."
  (:require [td.cluster :as cluster]
            [td.http-checker :as http-checker]
            [td.proof :as proof :refer [fault]]
            [td.series :as series]
            [td.workload :as workload]))

(defn- min-calls [seconds] (* 5 seconds))

(defn faults
  "Rounds of faults for :seconds, with late delivery throughout."
  [{:keys [seconds] :as options}]
  [(fault :delay-requests)
   (series/rounds options)
   ;; A call takes at most a few entries, so enough calls have completed by this index.
   (fault :await-writes (* 2 (min-calls seconds)))
   proof/stop-load
   (fault :drain-requests)])

(defn- test-map [{:keys [seconds partitions?] :as options} name]
  (proof/replicas-too
   (proof/test-map options name (workload/http)
                   {:concurrency 12
                    :rate proof/gentle-rate
                    :faults (faults options)
                    :networks? partitions?
                    :java-options cluster/restarted-java-options
                    :checkers (assoc (series/fault-checkers options {:delay-requests 1})
                                     :completed (http-checker/enough-completed (min-calls seconds))
                                     :late http-checker/delivered-late)})))

(defn summary
  "The results of a run in one line."
  [{:keys [completed late attempts] :as results}]
  (series/summary results
                  (cond-> []
                    completed (conj (format "%d completed, %d retried, %d indeterminate"
                                            (:completed completed) (:retried completed) (:indeterminate completed))
                                    (format "%d late attempts" (+ (:after-success late 0) (:after-refusal late 0))))
                    (seq (:counts attempts)) (conj (pr-str (:counts attempts))))))

(defn late-delivery [options]
  (series/prove {:name "late-delivery" :runs 20 :test-map test-map :describe summary} options))
