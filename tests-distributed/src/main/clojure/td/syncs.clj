(ns td.syncs
  "What a sync may add to a history on a writable mount whose store nobody else changes.

  When an entry comes or goes, the namespace takes its own time for the directory's, and the store takes its own. A later sync
  adopts the store's time, which raises the directory's change index. No client has asked for that, so the model does not know
  of it. Even with the interval -1, many things start a sync, such as an interrupted delete or a lookup during a rename.

  Files, and directories that never had an entry, must match the model exactly."
  (:require [clojure.string :as str]))

(defn- update-inodes
  "Replaces each inode in the answer of a read by (change event path inode)."
  [change {:keys [type f answer] {:keys [path recursive?]} :value :as event}]
  (case (when (= :ok type) f)
    :stat (assoc event :answer (change event path answer))
    :list (assoc event :answer (into {} (for [[k inode] answer] [k (change event (if recursive? k (str path "/" k)) inode)])))
    event))

(defn- mark-directories
  "Marks each directory of the mount for which (marked? event inode) is true."
  [mount-point k v marked? history]
  (let [mark (fn [event path inode]
               (cond-> inode
                 (and (= :dir (:kind inode)) (str/starts-with? (str path "/") (str mount-point "/")) (marked? event inode))
                 (assoc k v)))]
    (mapv #(update-inodes mark %) history)))

(defn allow-unknown-counts
  "The history in which the directories of a mount that show no child count (-1, or null over HTTP) are marked :uncounted?."
  [mount-point history]
  (mark-directories mount-point :uncounted? true #(neg? (or (:children %2) -1)) history))

(defn allow
  "The history in which a sync may have updated the directories of a mount that have had entries; see td.replay."
  [mount-point history]
  (mark-directories mount-point :synced :if-it-had-entries #(<= (:change %2) (:idx %1)) history))

(defn allow-anywhere
  "As `allow`, but for all directories of the mount, for runs in which its store fails."
  [mount-point history]
  (mark-directories mount-point :synced :maybe (constantly true) history))
