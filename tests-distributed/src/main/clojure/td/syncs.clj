(ns td.syncs
  "What a sync may add to a history on a writable mount whose store nobody else changes.

  A recursive delete that is interrupted by a failover, or that takes long, invalidates its path. The sync that follows gives
  directories the modification times that they have in the store, which raises their change indexes. No client has asked for
  that, so the model does not know of it. An interrupted change of a modification time counts as such a delete, because the
  next leader cannot tell it from another program's rewrite.

  On its way to the path, that sync also compares the subtrees that were never listed. So a delete affects its *region*: the
  subtree that contains it, among those that were loaded before the run. A rename out of an affected region can carry the
  invalidation or a synced directory into another region.

  An operation also looks up a directory on its path that the cluster does not know. If a mkdir creates that directory meanwhile,
  the lookup is repeated, and can likewise update the new directory before the operation ends.

  Files, all other directories, and everything before such a delete or mkdir must match the model exactly."
  (:require [clojure.string :as str]
            [td.history :as history]))

(def ^:private lengthy-ns
  "The time after which a master regards a delete as lengthy; see SteppedIntent."
  2000000000)

(defn- invalidates? [kills {:keys [f value from to]}]
  (let [interrupted? (or (nil? to) (some (fn [[begun ended]] (and (< from (:time ended)) (< (:time begun) to))) kills))]
    (case f
      :delete (and (:recursive? value) (or interrupted? (> (- to from) lengthy-ns)))
      :setattr (and (:mtime value) interrupted?)
      false)))

(defn- region-of [regions path]
  (first (filter #(str/starts-with? (str path "/") (str % "/")) regions)))

(defn- affected-regions
  "{region, the time from which it is affected}."
  [regions deletes renames]
  (let [affect (fn [affected path time]
                 (merge-with min affected (when-let [region (region-of regions path)] {region time})))
        carry (fn [affected {:keys [value from to]}]
                (let [since (affected (region-of regions (:from value)))]
                  (cond-> affected
                    (and since (or (nil? to) (< since to))) (affect (:to value) (max since from)))))]
    ;; Concurrent renames may take effect in any order.
    (loop [affected (reduce #(affect %1 (get-in %2 [:value :path]) (:from %2)) {} deletes)]
      (let [wider (reduce carry affected renames)]
        (if (= wider affected) affected (recur wider))))))

(defn- newest-index-before [operations time]
  (transduce (comp (filter #(and (= :ok (:type %)) (< (:to %) time))) (map :idx)) max 0 operations))

(defn- raced-indexes
  "{id of a directory, [[after, up to]...]}: the state indexes at which a lookup that overlapped its mkdir can have updated it."
  [operations]
  (let [answered (filter #(= :ok (:type %)) operations)
        index-by-start (into (sorted-map) (map (juxt :from :idx)) answered)
        index-after #(or (when % (second (first (subseq index-by-start > %)))) Long/MAX_VALUE)
        on-the-way #(take-while seq (iterate (fn [path] (subs path 0 (str/last-index-of path "/"))) %))
        by-directory (group-by first (for [operation operations
                                           path (keep (:value operation) [:path :from :to])
                                           directory (on-the-way path)]
                                       [directory operation]))]
    (into {} (for [{:keys [f value answer idx from to] :as mkdir} answered :when (and (= :mkdir f) (:changed answer))]
               [(:id answer) (for [[_ other] (by-directory (:path value))
                                   :when (and (not= mkdir other) (< (:from other) to) (< from (or (:to other) Long/MAX_VALUE)))]
                               [idx (index-after (:to other))])]))))

(defn- update-inodes
  "Replaces each inode in the answer of a read by (change event path inode)."
  [change {:keys [type f answer] {:keys [path recursive?]} :value :as event}]
  (case (when (= :ok type) f)
    :stat (assoc event :answer (change event path answer))
    :list (assoc event :answer (into {} (for [[k inode] answer] [k (change event (if recursive? k (str path "/" k)) inode)])))
    event))

(defn allow-unknown-counts
  "The history in which the directories of a mount that show no child count (-1, or null over HTTP) are marked :uncounted?."
  [mount-point history]
  (let [mark (fn [_ path inode]
               (cond-> inode
                 (and (= :dir (:kind inode)) (neg? (or (:children inode) -1)) (region-of [mount-point] path))
                 (assoc :uncounted? true)))]
    (mapv #(update-inodes mark %) history)))

(defn allow-anywhere
  "The history in which all directories of a mount are marked :maybe-synced?, for runs in which its store fails."
  [mount-point history]
  (let [mark (fn [_ path inode]
               (cond-> inode (and (= :dir (:kind inode)) (region-of [mount-point] path)) (assoc :maybe-synced? true)))]
    (mapv #(update-inodes mark %) history)))

(defn allow
  "The history in which the directories that a sync may have updated are marked :maybe-synced?; see td.replay.
  regions: the paths of disjoint subtrees that were loaded before the run."
  [regions history]
  (let [operations (history/operations history)
        kills (filter #(= :kill-at (:f (first %))) (history/fault-spans history))
        deletes (filter #(invalidates? kills %) operations)
        renames (filter #(and (= :rename (:f %)) (not= :fail (:type %))) operations)
        affected (affected-regions regions deletes renames)
        unsynced-index (newest-index-before operations (:from (first deletes) Long/MAX_VALUE))
        raced (raced-indexes operations)
        mark (fn [{:keys [time idx]} path {:keys [id kind change] :as inode}]
               (cond-> inode
                 (and (= :dir kind)
                      (<= change idx)
                      (region-of regions path)
                      (or (and (< unsynced-index change) (some-> (affected (region-of regions path)) (< time)))
                          (some (fn [[after up-to]] (and (< after change) (<= change up-to))) (raced id))))
                 (assoc :maybe-synced? true)))]
    (mapv #(update-inodes mark %) history)))
