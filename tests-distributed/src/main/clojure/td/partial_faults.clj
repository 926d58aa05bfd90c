(ns td.partial-faults
  "Faults that break a part of a master while its process keeps running. td.partial-nemesis applies them, and td.partial-checker
  judges them. A fault is a map:

    :prepare!   optional: a function of the node, called while all masters are intact
    :break!     a function of (test, node) that injects the fault, and returns a function that ends it
    :slow?      masters need long to notice it, so writes may pause for a minute
    :store?     it affects the mount, so only writes on the mount count
    :throttles? some writes succeed meanwhile, so only fast ones count
    :halts?     a master may halt by design
    :corrupts?  the master must be rebuilt afterwards
    :lead?      it does harm once the master is elected, so the nemesis tries to bring that about
    :flood?     it does harm once the queue of the audit log is full, so the nemesis fills that queue
    :stops-log? the master writes its log slowly or not at all
    :optional?  it runs only if it is named"
  (:require [clojure.java.io :as io]
            [clojure.string :as str]
            [td.clock :as clock]
            [td.cluster :as cluster]
            [td.debugger :as debugger]
            [td.disk :as disk]
            [td.log :as log]
            [td.mounted :as mounted]
            [td.net :as net]
            [td.shell :refer [sh sh!]])
  (:import (java.io File)))

;; ---- what the masters and the machine need

(def ^:private wrapper
  "A master gets its own mounts, and obeys file modes although it runs as root."
  ["unshare" "--mount" "--propagation" "slave" "setpriv" "--bounding-set" "-dac_override,-dac_read_search"])

(defn equip!
  "Returns the :customize function of td.cluster/create! for masters that can have the faults of these names."
  [dir names]
  (assert (Boolean/getBoolean "td.own.network") "the run needs its own mount namespace")
  ;; When the harness unmounts a volume, the masters' namespaces must release it too.
  (sh! "mount" "--make-rshared" "/")
  (let [library (clock/build! (io/file dir))]
    #(cond-> (assoc % :wrapper wrapper :environment (clock/environment! library %))
       (some #{:hung-workers :hung-applier} (flatten names)) (assoc :java-options [(debugger/java-option %)]))))

(defn unavailable
  "Why these faults cannot be injected here, or nil if they can."
  []
  (or (net/unavailable)
      (disk/unavailable)
      (try
        (run! #(sh! % "--version") ["fsfreeze" "fallocate" "prlimit" "setsid"])
        (sh! "unshare" "--net" "nft" "add table inet td")
        (apply sh! (concat wrapper ["cat" (.getAbsolutePath (io/file "pom.xml"))]))
        nil
        (catch Exception e (.getMessage e)))))

;; ---- disks

(defn- freeze [volumes & [seconds]]
  (fn [_ node]
    (run! #(disk/freeze! (node %) seconds) volumes)
    #(run! (comp disk/thaw! node) volumes)))

(defn- io-errors [_ node]
  (disk/cut-off! [(:disk node)])
  (fn []
    (cluster/kill! node)
    (disk/remount! (:disk node))))

(defn- files [node subdirectory pattern]
  (filter #(re-matches pattern (.getName ^File %)) (file-seq (io/file (:storage node) subdirectory))))

(defn- newest-segment
  "The newest one that has entries. The unused part of a segment is zeros."
  [node]
  (->> (files node "raft" #"log_(inprogress_\d+|\d+-\d+)")
       (sort-by #(parse-long (re-find #"\d+" (.getName ^File %))) >)
       (filter #(with-open [in (io/input-stream %)] (not-every? zero? (drop 200 (.readNBytes in 300)))))
       first))

(defn- largest-sst [node] (last (sort-by #(.length ^File %) (files node "store" #"\d+\.sst"))))

(defn- await-sst [node] (cluster/await-true "an SST file" cluster/hang-s #(some-> ^File (largest-sst node) .length (> 10000))))

(defn- corrupt
  "Also kills the master, so that it has to read the file again."
  [file-of]
  (fn [_ node]
    (cluster/kill! node)
    (let [file (file-of node)
          restore! (disk/corrupt! (:disk node) file)]
      (log/info "corrupted" (str file))
      (fn []
        (cluster/kill! node)
        (restore!)))))

;; ---- processes

(defn- pid [node] (.pid ^Process @(:process node)))

(defn- change-process!
  "Runs a command that changes a master's process. Returns a function that runs `undo`, unless that process has ended."
  [node command undo]
  (let [^Process process @(:process node)]
    (apply sh! command)
    #(let [[code out] (when (.isAlive process) (apply sh undo))]
       (when (and code (not (zero? code)) (.isAlive process))
         (throw (IllegalStateException. (str (str/join " " undo) ": " out)))))))

(defn- cover-store
  "Mounts an empty file system with this mode over the store's parent, for one master."
  [mode]
  (fn [test node]
    (let [enter ["nsenter" "--mount" "--target" (pid node)]]
      (change-process! node
                       (conj enter "mount" "-t" "tmpfs" "-o" (str "mode=" mode) "none" (mounted/filer test))
                       (conj enter "umount" "--lazy" (mounted/filer test))))))

(defn- no-descriptors [_ node]
  (let [prlimit ["prlimit" "--pid" (pid node)]
        limit (str/trim (apply sh! (conj prlimit "--nofile" "--output" "SOFT" "--noheadings")))]
    (change-process! node (conj prlimit "--nofile=3:") (conj prlimit (str "--nofile=" limit ":")))))

(defn- block [& ports] (fn [_ node] (net/block-ports! node (map node ports))))

(defn- jump [hours]
  (fn [_ node]
    (clock/set-offset! node (* 3600 hours))
    #(clock/set-offset! node 0)))

(defn- hang [suffix] (fn [_ node] (debugger/suspend! node (re-pattern (str (:name node) suffix)))))

(def faults
  "By name, in the order in which they run."
  (array-map
   :frozen-volume {:break! (freeze [:disk :logs]) :stops-log? true}
   :frozen-logs {:break! (freeze [:logs]) :flood? true}
   :slow-disk {:break! (freeze [:disk] 3) :slow? true :throttles? true :stops-log? true}
   :blocked-ports {:break! (block :rpc-port :http-port)}
   :blocked-grpc {:break! (block :rpc-port) :optional? true}
   :blocked-http {:break! (block :http-port) :optional? true}
   :hung-workers {:break! (hang "-plan-.*")}
   :hung-applier {:break! (hang "-apply")}
   :missing-store {:break! (cover-store "755") :slow? true :store? true}
   :refusing-store {:break! (cover-store "000") :slow? true :store? true}
   :no-descriptors {:break! no-descriptors :halts? true :stops-log? true}
   :full-disk {:break! (fn [_ node] (disk/fill! (:disk node))) :halts? true :stops-log? true}
   :io-errors {:break! io-errors :halts? true :stops-log? true}
   :corrupt-log {:break! (corrupt newest-segment) :halts? true :corrupts? true :lead? true}
   :corrupt-sst {:prepare! await-sst :break! (corrupt largest-sst) :halts? true :corrupts? true :lead? true}
   :clock-behind {:break! (jump -2) :lead? true}
   :clock-ahead {:break! (jump 2) :lead? true}))

(def ^:private cut-from-leader
  "Only for the follower of a pair."
  {:break! (fn [{:keys [admin] :as test} node]
             (let [leader (get-in test [:cluster :nodes (cluster/await-leader admin cluster/hang-s)])
                   links [[leader node] [node leader]]]
               (net/lose! links)
               #(net/heal! links)))})

(defn traits
  "The map of a fault's name. A pair of names has the flags of both, and the :break! of the first."
  [fault]
  (cond (vector? fault) (apply merge (map traits (reverse fault)))
        (= :cut-from-leader fault) cut-from-leader
        :else (faults fault)))

(def pairs
  "Each [fault of the leader, fault of a follower]. Faults that need further steps of the nemesis are left out."
  (let [plain (for [[fault {:keys [lead? flood? optional?]}] faults :when (not (or lead? flood? optional?))] fault)]
    (for [of-leader plain, of-follower (cons :cut-from-leader plain)] [of-leader of-follower])))

(defn leaves-majority?
  "Whether a majority of these masters can still write the log quickly."
  [fault masters]
  (or (not (vector? fault)) (< 3 masters) (not-every? (comp :stops-log? traits) fault)))
