(ns td.partial-failures
  "The proof that a cluster survives masters that are partly broken. The episodes run in sequence on one cluster. If that cluster
  does not recover, the remaining ones get a new cluster."
  (:require [clojure.java.io :as io]
            [clojure.string :as str]
            [td.cluster :as cluster]
            [td.core :as core]
            [td.mounted :as mounted]
            [td.partial-checker :as verdict]
            [td.partial-faults :as partial-faults :refer [faults]]
            [td.partial-nemesis :as partial-nemesis]
            [td.proof :as proof :refer [fault]]
            [td.workload :as workload]))

(def ^:private all-targets [:leader :follower :all])

(def ^:private small-plan
  [[:frozen-volume :leader] [:blocked-ports :leader] [:hung-applier :follower] [:full-disk :all] [:clock-ahead :follower]])

(defn- names [text] (some->> (some-> text (str/split #"," -1)) (map keyword)))

(defn- random-pairs [{:keys [pairs seed]}]
  (let [all (java.util.ArrayList. ^java.util.Collection partial-faults/pairs)]
    (java.util.Collections/shuffle all (java.util.Random. (long (or seed 0))))
    (for [pair (take pairs all)] [pair :pair])))

(defn- single-faults
  "A single master is all of them."
  [{:keys [small masters] :as options}]
  (let [chosen (names (:faults options))
        targets (names (:targets options))]
    (distinct
     (for [[fault target] (if (and small (not chosen) (not targets))
                            small-plan
                            (for [fault (or chosen (if small (map first small-plan) (remove (comp :optional? faults) (keys faults))))
                                  target (or targets all-targets)]
                              [fault target]))]
       [fault (if (= 1 masters) :all target)]))))

(defn plan "The [fault target] of each episode." [options]
  (if (:pairs options) (random-pairs options) (single-faults options)))

(defn usage-error [{:keys [masters pairs release release-masters] :or {masters 3} :as options}]
  (let [unknown (fn [option known]
                  (when-let [wrong (first (remove (set known) (names (option options))))]
                    (str "--" (name option) " takes " (str/join ", " (map name known)) "; not '" (name wrong) "'")))]
    (or (unknown :faults (keys faults))
        (unknown :targets all-targets)
        (cond
          (not (#{1 3 5} masters)) "--masters must be 1, 3 or 5"
          (and pairs (or (= 1 masters) (:faults options) (:targets options))) "--pairs needs several masters, and chooses the faults itself"
          (and release-masters (not release)) "--release-masters needs --release"
          (and release (not (.isFile (io/file release "bin" "cadastre")))) "--release needs a directory that contains bin/cadastre"
          (and release (<= masters (or release-masters 1))) "--release-masters must be less than --masters"))))

(defn- customize
  "The last masters run the release, if there is one."
  [{:keys [dir masters release release-masters] :or {release-masters 1}} episodes]
  (comp #(cond-> % (and release (< (- masters release-masters) (:place %))) (assoc :installation (.getAbsolutePath (io/file release))))
        (partial-faults/equip! dir (map first episodes))))

(defn- examine [test]
  (when @(get-in test [:partial :abandoned?]) (throw (IllegalStateException. "the cluster has not recovered")))
  (proof/await-settled test)
  {:mounted (mounted/check test)})

(def ^:private properties
  {;; After a failover, a path stays locked for this long if the old leader was changing it in the store.
   "cadastre.master.ufs.deadline" "5s"
   ;; The inode store writes SST files about once a minute.
   "cadastre.master.store.max.wal" "1MB"})

(defn- upgrade!
  "Restarts the masters that are to run this checkout."
  [{:keys [cluster admin]}]
  (cluster/await-level admin (cluster/started cluster) cluster/hang-s)
  (doseq [node (remove :installation (vals (:nodes cluster)))]
    (cluster/kill! node)
    (cluster/start! cluster node))
  (cluster/await-all admin (cluster/started cluster) cluster/hang-s)
  (cluster/await-leader admin cluster/hang-s))

(defn- from-release
  "All masters begin on the release, because the first leader of a cluster sets its format level."
  [test release]
  (let [lib (.getAbsolutePath (io/file release "lib"))]
    (-> test
        (assoc-in [:cluster :first-class-path] (str lib "/*:" lib "/ufs/local/*"))
        (update :before (fn [before] #(do (before %) (upgrade! %)))))))

(defn- test-map [options name episodes]
  (-> (proof/test-map options name (update (workload/both 3) :client partial-nemesis/watched)
                      {:concurrency 9
                       :masters (:masters options)
                       :disk :loop
                       :networks? true
                       :java-options cluster/restarted-java-options
                       :properties properties
                       :faults (concat (proof/load-for 5)
                                       (for [[what target] episodes]
                                         [(fault :break {:fault what :target target
                                                         :no-majority? (not (partial-faults/leaves-majority? what (:masters options)))})
                                          (fault :endure)
                                          (fault :heal)])
                                       [proof/stop-load])
                       :checkers {:episodes verdict/verdicts :errors verdict/errors}})
      (update :cluster assoc :log-disk? true :customize (customize options episodes))
      (assoc :nemesis partial-nemesis/nemesis :partial (partial-nemesis/state (:patience options)) :after examine)
      (cond-> (:release options) (from-release (:release options)))
      proof/replicas-too))

(defn- run-all! "Returns the results of each cluster." [options]
  (loop [episodes (plan options), runs []]
    (let [results (core/run-test! (test-map options (str "partial-failures-" (inc (count runs))) episodes))
          done (count (get-in results [:episodes :episodes]))]
      (if (< 0 done (count episodes))
        (recur (drop done episodes) (conj runs results))
        (conj runs results)))))

(def ^:private row-format "  %-30s %-9s %13s %15s %9s  %s")

(defn- row [{:keys [fault target pause-ms leader-changes restarts valid? problems]}]
  (format row-format (str/join "+" (map name (flatten [fault]))) (name target)
          (format "%.1f s" (/ pause-ms 1000.0)) leader-changes restarts
          (if (true? valid?) "ok" (str "WRONG " (str/join "; " problems)))))

(defn- report [{:keys [episodes stalls unexamined] :as results}]
  (concat [(str "Cluster " (:name results) ", under 9 writers")
           (format row-format "fault" "target" "longest pause" "leader changes" "restarts" "verdict")]
          (map row (:episodes episodes))
          (proof/kept-rows results)
          (proof/rows "stalls of this machine: longest, ms; over 100 ms" (str (:max-ms stalls) "; " (:over-100-ms stalls))
                      "checkers that are not valid" (pr-str (sort (for [[k result] results :when (not (true? (:valid? result true)))] k))))
          (when unexamined [(str "  The masters were not examined: " unexamined)])))

(defn partial-failures [options]
  (if-let [why-not (partial-faults/unavailable)]
    {:verdict :skipped
     :lines [(str "SKIPPED partial-failures: needs root, loop devices and, on Debian, e2fsprogs, util-linux, iproute2, nftables,"
                  " python3, gcc and libc6-dev: " (str/trim why-not))]}
    (let [runs (run-all! (merge {:masters 3} options))]
      {:verdict (if (every? #(= :pass (proof/verdict %)) runs) :pass :fail)
       :results (into {} (map (juxt :name identity)) runs)
       :lines (mapcat report runs)})))
