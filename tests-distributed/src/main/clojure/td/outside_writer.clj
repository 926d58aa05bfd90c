(ns td.outside-writer
  "The proof that reads with default settings are never stale while another program changes the store, and masters are killed,
  paused and partitioned.

  Thread 0 is that program: it replaces, deletes and recreates files and directories under a few names, with the changes of
  td.store-checker. The other threads read at random masters, in one attempt, so that no retry hides an error."
  (:require [clojure.java.io :as io]
            [clojure.string :as str]
            [td.anywhere :as anywhere]
            [td.checker :as checker]
            [td.client :as client]
            [td.cluster :as cluster]
            [td.generator :as gen]
            [td.mounted :as mounted]
            [td.namespace-client :as nc]
            [td.proof :as proof :refer [fault]]
            [td.series :as series]
            [td.store-checker :as store-checker])
  (:import (java.io File RandomAccessFile)
           (java.nio.file CopyOption Files Path StandardCopyOption)
           (java.util SplittableRandom)))

;; ---- the tree

(def ^:private names-by-level [["t0" "t1"] ["d0" "d1" "d2"] ["e0" "e1" "_SUCCESS"] ["f0" "f1"]])

(def ^:private directory-percent-by-level [100 100 85 30 0])

(defn- level "The mount point has level 0." [path] (- (count (str/split path #"/")) 2))

(defn- children [path] (map #(str path "/" %) (get names-by-level (level path))))

(def ^:private tables "The writer never removes these." (children mounted/mount-point))

(def initial-tree (zipmap (cons mounted/mount-point tables) (repeat :dir)))

(defn- chance? [random percent] (< (gen/rand-in random 100) percent))

;; ---- the writer

(defn- new-tree
  "A random file or directory at this path. Its files have this size, which identifies their version."
  [random path size]
  (if (chance? random (directory-percent-by-level (level path)))
    (into (sorted-map path :dir) (comp (filter (fn [_] (chance? random 75))) (map #(new-tree random % size))) (children path))
    (sorted-map path size)))

(defn- put [path tree] {:f :put :value {:path path :tree tree}})

(defn- removal
  "Changes that remove the path: in one step, or entry by entry."
  [random tree path]
  (cond
    (nil? (tree path)) []
    (chance? random 40) [{:f :move :value {:path path}}]
    :else (for [entry (reverse (keys (store-checker/subtree tree path)))] {:f :remove :value {:path entry}})))

(defn- rewrite
  "Changes that replace a random path with a new tree, with a sibling, or with nothing."
  [random tree size]
  (let [directory (gen/pick random (sort (for [[path state] tree :when (and (= :dir state) (pos? (level path)))] path)))
        path (gen/pick random (children directory))
        sibling (gen/pick random (remove #{path} (children directory)))
        fresh (new-tree random path size)]
    (if (and (number? (tree path)) (number? (fresh path)) (chance? random 50))
      [(put path fresh)]
      (concat (removal random tree path)
              (case (gen/rand-in random 8)
                0 []
                1 (when (tree sibling) [{:f :move :value {:path sibling :to path}}])
                (2 3 4) [(put path fresh)]
                (for [[entry state] fresh] (put entry {entry state})))))))

(def ^:private max-pause-seconds 0.05)

(defn writes
  "The writer's endless generator. The changes of one rewrite follow each other without a pause."
  [seed]
  (let [random (SplittableRandom. (gen/mix64 seed))]
    ((fn from [tree size]
       (lazy-seq (let [steps (vec (rewrite random tree size))]
                   (concat steps
                           [(gen/sleep (.nextDouble random (double max-pause-seconds)))]
                           (from (reduce store-checker/changed tree steps) (inc size))))))
     initial-tree 1)))

(defn- rename! [^Path from ^Path to]
  (Files/move from to (into-array CopyOption [StandardCopyOption/ATOMIC_MOVE])))

(defn change!
  "Makes a change in the store. Trees are prepared and discarded in a directory beside the store."
  [test {:keys [f] {:keys [path to tree]} :value}]
  (let [outside (io/file (:dir test) "outside")
        target (mounted/in-store test path)]
    (case f
      :put (do (doseq [[entry state] (sort tree)
                       :let [file (File. (str outside (subs entry (count path))))]]
                 (if (= :dir state)
                   (.mkdir file)
                   (with-open [out (RandomAccessFile. file "rw")] (.setLength out state))))
               (rename! (.toPath outside) target))
      :remove (Files/delete target)
      :move (rename! target (if to (mounted/in-store test to) (.toPath outside))))
    (run! #(.delete ^File %) (reverse (file-seq outside)))))

(defrecord OutsideWriter [reader]
  client/Client
  (open! [_ test thread] (OutsideWriter. (client/open! reader test thread)))
  (invoke! [_ test operation]
    (if (store-checker/changes (:f operation))
      (do (change! test operation)
          (assoc operation :type :ok))
      (client/invoke! reader test operation)))
  (close! [_ test] (client/close! reader test)))

;; ---- the readers

(defn- random-read
  "Most reads have a short timeout, or all readers would wait for a paused master."
  [_ ctx]
  (let [random (gen/rand-at ctx)
        path #(nth (iterate (fn [parent] (gen/pick random (children parent))) mounted/mount-point) (gen/pick random %))
        [f value] (case (gen/rand-in random 4)
                    (0 1) [:stat {:path (path [2 3 3 4])}]
                    2 [:list {:path (path [1 2 2 3])}]
                    3 [:list {:path (path [0 1 1 2 2]) :recursive? true}])]
    {:f f
     :value (assoc value :level :linearizable :master (gen/rand-in random 3) :timeout-ms (if (chance? random 15) 5000 700))}))

;; ---- the proof

(def ^:private readers 10)

(def ^:private reads-per-second 150)

(defn- minimum "Successful reads of each kind that a run needs." [seconds] (* 2 seconds))

(defn- workload [{:keys [seed seconds]}]
  {:client (->OutsideWriter (anywhere/client (nc/namespace-client {:timeout-ms 240000})))
   :before #(mounted/mount! % tables)
   :load (gen/any (gen/on-threads zero? (writes seed))
                  (gen/on-threads pos? (gen/stagger (/ 1.0 reads-per-second) random-read)))
   :paced? true
   :final [{:f :list :value {:path mounted/mount-point :recursive? true}}]
   :checkers {:fresh (store-checker/fresh initial-tree (minimum seconds))
              :available store-checker/available
              :errors checker/errors}})

(defn- test-map [{:keys [seconds partitions?] :as options} name]
  (proof/replicas-too
   (proof/test-map options name (workload options)
                   {:concurrency (inc readers)
                    :faults [(proof/load-for (/ seconds 10))
                             (series/rounds options)
                             ;; Only reads cause journal entries, so on a slow machine this waits for enough reads.
                             (fault :await-writes (* 15 (minimum seconds)))
                             proof/stop-load]
                    :networks? partitions?
                    :java-options cluster/restarted-java-options
                    :checkers (series/fault-checkers options {})})))

(defn- summary [{:keys [fresh available] :as results}]
  (str/join "\n  "
            (cons (series/summary results
                                  (when (:reads fresh)
                                    [(format "%d changes, %d reads, %d stale, %d STORE_UNAVAILABLE"
                                             (:changes fresh) (:reads fresh) (:stale-reads fresh) (:count available))]))
                  (map pr-str (concat (take 2 (:anomalies fresh)) (take 2 (:failed available)))))))

(defn outside-writer [options]
  (series/prove {:name "outside-writer" :runs 10 :test-map test-map :describe summary} options))
