(ns td.partial-checker
  "The verdict on each episode of td.partial-nemesis: how long writes paused, how often the leader changed, and whether the
  cluster recovered."
  (:require [clojure.string :as str]
            [td.checker :as checker]
            [td.history :as history]
            [td.mounted :as mounted]
            [td.partial-faults :refer [traits]]))

(def ^:private second-ns 1000000000)

(defn limit-s "The longest pause of writes that a fault on one master may cause." [fault] (if (:slow? (traits fault)) 60 20))

(def ^:private stall-ns "Writes are not fast if they pause this long. A slow disk stalls for 3 s." (* 2 second-ns))

(def ^:private steady-ns "Writes are fast again once they have not stalled for this long." (* 4 second-ns))

(defn on-mount? [operation] (str/starts-with? (get-in operation [:value :path] "") (str mounted/mount-point "/")))

(defn write? [{:keys [type answer]}] (and (= :ok type) (:changed answer)))

(defn steady
  "Of these ascending times of writes, those in the stretches in which writes were fast."
  [times]
  (->> times
       (reduce (fn [stretches time]
                 (if (some-> stretches peek peek (+ stall-ns) (> time))
                   (conj (pop stretches) (conj (peek stretches) time))
                   (conj stretches [time])))
               [])
       (filter #(<= steady-ns (- (peek %) (first %))))
       (into [] cat)))

(defn- pause
  "The longest time without a write that counts, between the injection of a fault and the start of its repair. An operation
  that began earlier does not count, because it may only have been waiting to send its request again."
  [fault writes from to]
  (let [{:keys [store? throttles?]} (traits fault)
        times (sort (for [write writes :when (and (< from (:from write) (:to write) to) (or (not store?) (on-mount? write)))] (:to write)))
        points (concat [from] (cond-> times throttles? steady) [to])
        gaps (map - (rest points) points)]
    {:pause-ms (quot (reduce max gaps) 1000000)
     :resumed? (< (last gaps) stall-ns)}))

(defn leader-changes
  "Counts the changes of leader in what the nemesis has seen: {:leader :term}, {:ended name}, or :silence if no master answered.
  After silence, each term counts, because its leader is unknown. If masters may halt, the election that replaces a halted
  leader does not count."
  [halts? seen]
  (:changes
   (reduce (fn [{:keys [leader term silent? excused? changes] :as state} event]
             (cond
               (= :silence event) (assoc state :silent? true)
               (:ended event) (cond-> state (and halts? (= leader (:ended event))) (assoc :excused? true))
               (and term (< (:term event) term)) state
               :else (assoc event :changes (+ changes (cond (or (nil? leader) excused?) 0
                                                            silent? (- (:term event) term)
                                                            (= leader (:leader event)) 0
                                                            :else 1)))))
           {:changes 0}
           seen)))

(defn- episodes
  "The [begun ended] spans of :break, :endure and :heal, for each episode that was not skipped."
  [history]
  (->> (history/fault-spans history)
       (filter #(#{:break :endure :heal} (:f (first %))))
       (partition 3)
       (remove #(= :skipped (:value (second (first %)))))))

(defn- judge [writes [[break broken] [_ endured] [heal healed]]]
  (let [{:keys [fault target no-majority?]} (:value break)
        {:keys [seen restarts unrecovered]} (:value healed)
        {:keys [pause-ms resumed?]} (pause fault writes (:time break) (:time heal))
        changes (leader-changes (:halts? (traits fault)) seen)
        error (some :error [broken endured healed])
        all? (= :all target)
        resumes? (not (or all? no-majority?))
        problems (cond-> []
                   (and resumes? (not resumed?)) (conj "writes did not resume")
                   (and resumes? resumed? (> pause-ms (* 1000 (limit-s fault))))
                   (conj (str "paused for over " (limit-s fault) " s"))
                   (and all? (< 1 changes)) (conj "more than one change of leader")
                   unrecovered (conj (str "no recovery: " unrecovered)))]
    {:fault fault :target target :pause-ms pause-ms :leader-changes changes :restarts restarts
     :valid? (cond error :unknown (seq problems) false :else true)
     :problems (if error [(str "the harness failed: " (second error))] problems)}))

(defn verdicts [_ history]
  (let [writes (filter write? (history/operations history))
        judged (mapv #(judge writes %) (episodes history))]
    {:valid? (if (empty? judged) :unknown (checker/merge-valid (map :valid? judged)))
     :episodes judged}))

(defn errors
  "As td.checker/errors, but a call may report the fault that it overlaps: a failing store, or a damaged disk."
  [test history]
  (let [spans (for [[[break] _ [_ healed]] (episodes history)]
                (assoc (traits (get-in break [:value :fault])) :from (:time break) :to (:time healed)))
        reports-fault? (fn [{[code] :error :keys [time] :as event}]
                         (some (fn [{:keys [from to store? halts?]}]
                                 (and (< from time to)
                                      (case code
                                        (:STORE_REFUSED :STORE_ROOT_CHANGED :OUT_OF_SYNC) (and store? (on-mount? event))
                                        :CORRUPT halts?
                                        false)))
                               spans))]
    (checker/errors test (map #(cond-> % (and (:error %) (reports-fault? %)) (assoc :error [:reports-the-fault])) history))))
