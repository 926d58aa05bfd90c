(ns td.syncs
  "What a sync may add to a history on a writable mount whose store nobody else changes.

  A recursive delete that is interrupted by a failover, or that takes long, invalidates its path. The sync that follows gives
  directories the modification times that they have in the store, which raises their change indexes. No client has asked for
  that, so the model does not know of it. Files, and everything before such a delete, must still match the model exactly."
  (:require [clojure.string :as str]
            [td.history :as history]))

(def ^:private lengthy-ns
  "The time after which a master regards a delete as lengthy; see SteppedIntent."
  2000000000)

(defn- invalidates? [kills {:keys [f value from to]}]
  (and (= :delete f)
       (:recursive? value)
       (or (nil? to)
           (> (- to from) lengthy-ns)
           (some (fn [[begun ended]] (and (< from (:time ended)) (< (:time begun) to))) kills))))

(defn- last-index-without-syncs
  "The newest state index that was acknowledged before the first delete that may invalidate a path; nil if there is no such delete."
  [history]
  (let [operations (history/operations history)
        kills (filter #(= :kill-at (:f (first %))) (history/fault-spans history))]
    (when-let [{:keys [from]} (first (filter #(invalidates? kills %) operations))]
      (transduce (comp (filter #(and (= :ok (:type %)) (< (:to %) from))) (map :idx)) max 0 operations))))

(defn allow
  "The history in which the directories that a sync may have updated are marked :maybe-synced?; see td.replay."
  [mount-point history]
  (if-let [since (last-index-without-syncs history)]
    (let [mark (fn [idx path {:keys [kind change] :as inode}]
                 (cond-> inode
                   (and (= :dir kind) (< since change (inc idx)) (str/starts-with? (str path "/") (str mount-point "/")))
                   (assoc :maybe-synced? true)))]
      (mapv (fn [{:keys [type f idx answer] {:keys [path recursive?]} :value :as event}]
              (case (when (= :ok type) f)
                :stat (assoc event :answer (mark idx path answer))
                :list (assoc event :answer (into {} (for [[k inode] answer] [k (mark idx (if recursive? k path) inode)])))
                event))
            history))
    history))
