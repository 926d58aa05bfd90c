(ns td.reads
  "The proof that reads at any master are linearizable, or as new as they ask to be, and its controls."
  (:require [td.checker :as checker]
            [td.cluster :as cluster]
            [td.core :as core]
            [td.generator :as gen]
            [td.net :as net]
            [td.proof :as proof]
            [td.workload :as workload])
  (:import (java.util ArrayList Collections Random)))

(def ^:private writers 12)

(defn- test-map [options name {:keys [faults properties checkers]}]
  (proof/test-map options name (workload/anywhere writers)
                  {:concurrency (+ writers 28)
                   :faults (concat (proof/load-for 3) faults [(proof/load-for 0) proof/stop-load])
                   :networks? true
                   :java-options cluster/restarted-java-options
                   :properties properties
                   :checkers checkers}))

(defn- cut-off [lost] [(proof/fault :cut-off {:lost lost :seconds 6}) (gen/sleep 3)])

(def ^:private pause [(proof/fault :pause-leader {:seconds 6}) (gen/sleep 3)])

(defn- all-faults
  "Each once, in another order for each seed."
  [seed]
  (let [faults (ArrayList. ^java.util.Collection
                           [[(proof/fault :kill-leader) (gen/sleep 2) (proof/fault :restart) (gen/sleep 2)]
                            pause
                            (cut-off :both)
                            (cut-off :sent)
                            (cut-off :received)])]
    (Collections/shuffle faults (Random. seed))
    (mapcat identity faults)))

(defn- run-number [options i]
  (let [seed (+ i (:seed options))]
    (core/run-test!
     (proof/replicas-too
      (test-map (assoc options :seed seed) (str "linearizable-reads-" (inc i))
                {:faults (all-faults seed)
                 :checkers {:faults (checker/faults-happened {:kill-leader 1 :restart 1 :pause-leader 1 :cut-off 3})}})))))

(defn- violations
  "Answers that no order explains, by state index and by value."
  [{:keys [replay registers]}]
  (concat (for [[kind n] (:anomaly-counts replay)] [kind n])
          (when (seq (:wrong registers)) [[:register (count (:wrong registers))]])))

;; ---- controls: what must be found

(def ^:private controls
  [{:name "no-barrier"
    :what "followers answer without asking the leader"
    :faults [(gen/sleep 8)]
    :properties {"cadastre.test.failpoints" "read-barrier=skip"}}
   {:name "no-lease"
    :what "leaders answer without a lease"
    :faults (concat pause pause)
    :properties {"cadastre.master.raft.lease" "false"}}
   {:name "no-cap"
    :what "followers show what the leader, 50 ms late, does not show yet"
    :faults [(gen/sleep 8)]
    :properties {"cadastre.test.failpoints" "commit-cap=skip,applied-by-leader=sleep:50"}}])

(defn- control [options {:keys [name] :as chosen}]
  (-> (proof/run-control options (str "linearizable-reads-" name) #(test-map %1 %2 chosen) violations)
      (dissoc :results)))

;; ---- the proof

(defn- sum [results path] (reduce + 0 (keep #(get-in % path) results)))

(defn- lines [results controlled]
  (concat
   [(str "Reads at random masters under changes; leader killed, paused 6 s, cut off 6 s both ways and each way: " (count results)
         " runs")]
   (proof/rows "acknowledged changes, every one replayed" (sum results [:replay :acknowledged-mutations])
               "reads answered, by level" (pr-str (apply merge-with + (map #(get-in % [:spread :levels]) results)))
               "refusals, every one compared" (sum results [:replay :refusals])
               "answers that are stale, lost or wrong" (pr-str (into {} (mapcat violations) results))
               "runs that are not valid" (pr-str (keep #(when-not (true? (:valid? %)) (:name %)) results)))
   ["Controls, each of which must be found"]
   (apply proof/rows (mapcat (fn [{:keys [what runs found]}] [what (str (pr-str found) " in run " runs)]) controlled))))

(defn linearizable-reads [{:keys [small] :as options}]
  (if-let [why-not (net/unavailable)]
    {:verdict :skipped :lines [(str "SKIPPED: " why-not)]}
    (let [results (mapv #(run-number options %) (range (if small 1 20)))
          controlled (mapv #(merge % (control options %)) controls)]
      {:verdict (if (and (every? #(= :pass (proof/verdict %)) results) (every? (comp seq :found) controlled)) :pass :fail)
       :results {:runs results :controls controlled}
       :lines (lines results controlled)})))
