(ns td.series
  "Proofs that consist of several runs, each on a new cluster whose masters are killed, paused and partitioned."
  (:require [clojure.java.io :as io]
            [clojure.string :as str]
            [td.checker :as checker]
            [td.core :as core]
            [td.generator :as gen]
            [td.log :as log]
            [td.net :as net]
            [td.proof :as proof :refer [fault]])
  (:import (java.util ArrayList Collections Random)))

(defn- round
  "Each kind of fault once, in random order. In a small run each fault, and the rest before it, is a second shorter."
  [^Random random {:keys [small partitions?]}]
  (let [seconds (if small dec identity)
        lost #(nth [:both :sent :received] (.nextInt random 3))
        faults (ArrayList. ^java.util.Collection
                           (cond-> [[(fault :kill-leader) (gen/sleep 1) (fault :restart)]
                                    [(fault :pause-leader (seconds 3))]
                                    [(fault :pause-follower (seconds 3))]]
                             partitions? (conj [(fault :cut-off {:lost (lost) :seconds (seconds 4)})]
                                               [(fault :cut-off {:lost (lost) :seconds (seconds 3) :from :clients})])))]
    (Collections/shuffle faults random)
    (mapcat #(cons (gen/sleep (seconds 2)) %) faults)))

(defn rounds
  "Rounds of faults for :seconds; all masters run afterwards. The first round always completes, so a slow machine makes a run
  longer, not weaker."
  [{:keys [seed seconds] :as options}]
  (let [random (Random. (gen/mix64 seed))]
    [(round random options)
     (gen/deadline seconds (mapcat identity (repeatedly #(round random options))))
     (fault :restart)]))

(defn fault-checkers
  "Checkers that each fault of a round and these further ones happened, and that no master ended by itself."
  [{:keys [partitions?]} others]
  {:crashes checker/no-crashes
   :faults (checker/faults-happened
            (merge {:kill-leader 1 :pause-leader 1 :pause-follower 1 :cut-off (if partitions? 2 0)} others))})

(defn summary
  "The results of a run in one line, with these figures of its workload."
  [{:keys [valid? seed faults unexamined] :as results} figures]
  (let [not-valid (sort (for [[k result] results :when (not (true? (:valid? result true)))] (name k)))]
    (str/join "; "
              (cond-> (into [(case valid? true "valid" false "VIOLATION" "UNDECIDED") (str "seed " seed)] figures)
                faults (conj (format "%d faults" (reduce + (keep (:counts faults {})
                                                                 [:kill-leader :pause-leader :pause-follower :cut-off]))))
                (seq not-valid) (conj (str "see " (str/join ", " not-valid)))
                unexamined (conj (first (str/split-lines unexamined)))))))

(defn- run-number!
  "Runs on a new cluster, prints the summary, and returns :valid?."
  [{:keys [name test-map describe]} options i]
  (let [{:keys [dir seed] :as test} (test-map (update options :seed + i) (str name "-" (inc i)))
        start (System/nanoTime)
        results (log/to-file (io/file dir "harness.log")
                             #(try (core/run-test! test)
                                   (catch Exception e {:valid? :unknown :seed seed :unexamined (str e)})))]
    (println (format "run %2d, %3.0f s: %s" (inc i) (/ (- (System/nanoTime) start) 1e9) (describe results)))
    (:valid? results)))

(defn prove
  "Runs a series: {:name, :runs (at full size), :test-map (function of options and name), :describe (function of results)}.
  Where networks cannot be cut, the runs have no partitions. That is enough for a small run; a full one counts as skipped."
  [series {:keys [small] :as options}]
  (let [why-not (net/unavailable)
        {:keys [runs] :as options} (merge {:runs (if small 1 (:runs series)) :seconds (if small 15 60) :partitions? (nil? why-not)}
                                          options)
        counts (frequencies (map #(run-number! series options %) (range runs)))]
    {:verdict (cond (not= runs (counts true)) :fail
                    (and why-not (not small)) :skipped
                    :else :pass)
     :lines (concat (proof/rows "runs that are valid, have a violation, are undecided"
                                (str/join ", " (map #(counts % 0) [true false :unknown])))
                    (when why-not [(str "Partitions: SKIPPED, " why-not)]))}))
