(ns td.cluster
  "A cluster of master processes on this machine, each with a directory, a configuration file, a temporary directory and
  logs of its own: start, stop, kill, pause, and who leads. Nothing here knows what is tested.

  cluster: {:dir File :nodes {name {:name :dir :storage :rpc \"host:port\" :process atom}} :class-path :java-options
            :disk :dir|:loop :networks?}
  With networks, nodes are places of td.net."
  (:require [clojure.java.io :as io]
            [clojure.string :as str]
            [td.disk :as disk]
            [td.installation :as installation]
            [td.log :as log]
            [td.namespace-client :as nc]
            [td.net :as net])
  (:import (io.cadastre.bench.cluster MasterHome)
           (io.cadastre.client MetadataClient NodeAnswer)
           (io.cadastre.core.api.proto NodeInfo)
           (io.cadastre.journal.raft.storage NodeIdentity)
           (java.io File)
           (java.util UUID)
           (java.util.concurrent TimeUnit)))

(def default-java-options
  ["-Xms64m" "-Xmx384m" "-XX:+UseSerialGC" "-XX:+ExitOnOutOfMemoryError"])

(def restarted-java-options
  "For masters that are started again and again beside their clients: what is compiled quickly serves them best."
  (conj default-java-options "-XX:TieredStopAtLevel=1"))

(defn- master-home ^MasterHome [{:keys [^File dir]}] (MasterHome. (.toPath dir)))

(defn- node [^File dir networks? place base]
  (let [name (str "m" place)
        home (io/file dir name)
        disk-dir (io/file home "disk")
        host (if networks? (net/address place) "127.0.0.1")]
    {:name name
     :place place
     :network (when networks? (io/file home "network"))
     :host host
     :dir home
     :disk disk-dir
     :logs (io/file home "logs")
     :storage (io/file disk-dir "storage")
     :armed (io/file home "armed")
     :raft-port base
     :rpc-port (+ base 1)
     :http-port (+ base 2)
     :rpc (str host ":" (+ base 1))
     :process (atom nil)}))

(defn place
  "A master as configurations name it."
  [{:keys [name host raft-port rpc-port http-port]}]
  (format "%s=%s:%d:%d:%d" name host raft-port rpc-port http-port))

(defn format!
  "Makes an empty storage, for a new cluster or to join the running one; what is there is lost."
  [{:keys [id]} {:keys [^File storage name]} joins?]
  (NodeIdentity/format (.toPath storage) name id (boolean joins?) true))

(defn create!
  "Lays out a new cluster; starts nothing. Options: :dir, :masters 3, :beginners (how many of these the cluster begins with;
  the others are to join it later), :base-port, :properties (of every master),
  :class-path, :first-class-path (of their first start: an earlier release),
  :java-options, :environment (of the processes), :disk (:dir, or :loop for a file system of its own per node,
  which needs root), :log-disk? (another one for its logs), :networks? (one for each node, see td.net),
  :failpoints (names of those that `arm!` may be called with), :customize (a function of a node that may add :wrapper, the words
  before its command, further :java-options and :environment, and the :installation that it runs)."
  [{:keys [dir masters beginners base-port properties class-path first-class-path java-options disk log-disk? networks? environment
           failpoints customize]
    :or {masters 3 base-port 23000 disk :dir customize identity}}]
  (let [dir (.getAbsoluteFile (io/file dir))
        nodes (into (sorted-map)
                    (for [place (range 1 (inc masters))
                          :let [n (node dir networks? place (+ base-port (* 10 (dec place))))]]
                      [(:name n) (customize n)]))
        first-ones (take (or beginners masters) (vals nodes))
        cluster-id (UUID/randomUUID)]
    (doseq [{:keys [name ^File storage ^File armed] :as n} (vals nodes)
            :let [begins? (some #{n} first-ones)]]
      (.mkdirs ^File (:logs n))
      (.mkdirs armed)
      (.mkdirs ^File (:disk n))
      (when (= :loop disk)
        (disk/make! (io/file (:dir n) "disk.img") (:disk n)))
      (when log-disk?
        (disk/make! (io/file (:dir n) "logs.img") (:logs n)))
      (format! {:id cluster-id} n (not begins?))
      (.configure (master-home n)
                  (merge {"cadastre.master.name" name
                          "cadastre.master.storage.dir" (.getPath storage)
                          "cadastre.cluster.members"
                          (str/join "," (map place (if begins? first-ones (concat first-ones [n]))))}
                         (when networks?
                           {"cadastre.master.bind.address" (:host n)
                            "cadastre.security.insecure.network" "true"})
                         (when (seq failpoints)
                           {"cadastre.test.failpoints"
                            (str/join "," (for [point failpoints] (str point "=halt-once:" (io/file armed point))))})
                         properties)))
    (when networks? (net/make! (vals nodes)))
    {:dir dir
     :id cluster-id
     :nodes nodes
     :beginners (mapv :name first-ones)
     :masters (mapv :rpc (vals nodes))
     :class-path (or class-path installation/class-path)
     :first-class-path first-class-path
     :java-options (or java-options default-java-options)
     :environment environment
     :disk disk
     :networks? networks?}))

;; ---- processes

(defn started
  "The nodes that take part: of those that are to join, or have left, only who has been started."
  [cluster]
  (into (sorted-map) (filter #(some? @(:process (val %)))) (:nodes cluster)))

(defn alive? [{:keys [process]}] (some-> ^Process @process .isAlive))

(defn start!
  "Starts a master that does not run; does not wait for it."
  [{:keys [class-path java-options environment]} {:keys [name process wrapper installation] :as n}]
  (assert (not (alive? n)) (str name " runs already"))
  (let [options (concat java-options
                        (:java-options n)
                        (when (and (not installation) (= class-path installation/class-path)) @installation/archive-options)
                        [(if installation (installation/log-option (io/file installation "conf" "log4j2.xml")) (installation/log-option))])]
    (reset! process (.start (master-home n)
                            (vec (concat (net/entering n) wrapper))
                            (vec options)
                            (if installation (str installation "/lib/*:" installation "/lib/ufs/local/*") class-path)
                            (merge {} environment (:environment n))))
    (log/info "started" name "pid" (.pid ^Process @process))))

(defn- signal! [{:keys [process]} signal]
  (let [^Process p @process
        kill (.start (ProcessBuilder. ^java.util.List ["sh" "-c" (str "kill -" signal " " (.pid p))]))]
    (when-not (and (.waitFor kill 600 TimeUnit/SECONDS) (zero? (.exitValue kill)))
      (throw (IllegalStateException. (str "cannot send " signal " to " (.pid p)))))))

(defn kill!
  "kill -9, and waits until the process is gone."
  [{:keys [name process] :as n}]
  (when (alive? n)
    (let [^Process p @process]
      (.destroyForcibly p)
      (when-not (.waitFor p 600 TimeUnit/SECONDS)
        (throw (IllegalStateException. (str name " survives kill -9")))))
    (log/info "killed" name)))

(defn arm!
  "Lets a master kill itself when it next gets to one of the cluster's :failpoints."
  [{:keys [armed]} point]
  (spit (io/file armed point) ""))

(defn pause! [n] (signal! n "STOP") (log/info "paused" (:name n)))

(defn resume! [n] (signal! n "CONT") (log/info "resumed" (:name n)))

(defn stop!
  "SIGTERM; kill -9 if that does not help within 30 s. Gives whether it stopped by itself."
  [{:keys [name process] :as n}]
  (if-not (alive? n)
    true
    (let [^Process p @process]
      (.destroy p)
      (or (.waitFor p 30 TimeUnit/SECONDS)
          (do (log/warn name "does not stop")
              (kill! n)
              false)))))

(defn exit-code
  "Of a master that ended by itself or was killed (137); nil while it runs."
  [{:keys [process] :as n}]
  (when-not (alive? n) (some-> ^Process @process .exitValue)))

;; ---- what has ended by itself

(def ^:private last-lines 20)

(defn- tail [^File file]
  (if (.exists file)
    (str/join "\n" (take-last last-lines (str/split-lines (slurp file))))
    "(there is none)"))

(defn check-alive!
  "Throws if one of these has ended, with what it said last. For masters that nobody meant to end."
  [nodes]
  (doseq [{:keys [name dir process] :as n} nodes
          :when (and @process (not (alive? n)))]
    (throw (IllegalStateException.
            (str name " (pid " (.pid ^Process @process) ") has ended by itself with exit code " (exit-code n)
                 "\nits output:\n" (tail (io/file dir "logs" "out.log"))
                 "\nits log:\n" (tail (io/file dir "logs" (str name ".log"))))))))

;; ---- who leads

(defn with-client
  "Calls f with a client of the cluster, for questions of the harness itself."
  [cluster f]
  (with-open [c (nc/java-client (:masters cluster) {:timeout-ms 30000})]
    (f c)))

(defn infos
  "What every master that answers says of itself: {name {:role :term :applied :leader}}."
  [^MetadataClient c]
  (into (sorted-map)
        (keep (fn [^NodeAnswer answer]
                (when-let [^NodeInfo info (.orElse (.info answer) nil)]
                  [(.getNode info) {:role (.getRole info)
                                    :term (.getTerm info)
                                    :applied (.getAppliedIndex info)
                                    :leader (.getLeaderNode info)}])))
        (.nodeInfos (.admin c))))

(defn leader
  "The name of the master that serves in the newest term, or nil."
  [c]
  (->> (infos c)
       (filter #(= "LEADER" (:role (val %))))
       (sort-by (comp :term val))
       last
       first))

(def hang-s
  "A wait fails after this many seconds without progress. It only detects a hang, so it is far longer than a busy host needs."
  600)

(defn await-true
  "Calls f every 50 ms until it returns a truthy value. Throws after so many seconds in which the value of `progress`, a function
  that is called once a second, did not change."
  ([what seconds f] (await-true what seconds (constantly nil) f))
  ([what seconds progress f]
   (let [now #(/ (System/nanoTime) 1e9)]
     (loop [seen (progress), polled (now), changed (now)]
       (or (f)
           (let [expired? (> (- (now) changed) seconds)
                 due? (or expired? (> (- (now) polled) 1))
                 latest (if due? (progress) seen)]
             (when (and expired? (= latest seen))
               (throw (IllegalStateException. (str "waited " seconds " s without progress for " what))))
             (Thread/sleep 50)
             (recur latest (if due? (now) polled) (if (= latest seen) changed (now)))))))))

(defn applied "The applied index of each master that answers." [c] (map :applied (vals (infos c))))

(defn await-leader
  "The name of a serving leader, not one of these."
  [c seconds & not-these]
  (await-true "a leader" seconds #(let [l (leader c)] (when-not ((set not-these) l) l))))

(defn await-all
  "Waits until all masters answer; throws at once when one of them has ended."
  [c nodes seconds]
  (await-true "all masters" seconds
              (fn []
                (check-alive! (vals nodes))
                (= (count nodes) (count (infos c))))))

(defn await-level
  "Waits until all masters answer and have applied the same index, twice in a row; gives it."
  [c nodes seconds]
  (let [previous (volatile! nil)]
    (await-true "all masters at one index" seconds #(reduce min Long/MAX_VALUE (applied c))
                (fn []
                  (check-alive! (vals nodes))
                  (let [all (infos c)
                        level (when (= (count all) (count nodes)) (set (map :applied (vals all))))
                        settled? (and level (= 1 (count level)) (= level @previous))]
                    (vreset! previous level)
                    (when settled? (first level)))))))

(def ^:private halted-exit-code 70)

(defn await-end!
  "Waits until a master that was removed has halted, as it does then; it takes part no more."
  [{:keys [name process] :as n} seconds]
  (await-true (str name " to end") seconds #(not (alive? n)))
  (when-not (= halted-exit-code (exit-code n))
    (throw (IllegalStateException. (str name " ended with exit code " (exit-code n)))))
  (reset! process nil)
  (log/info name "has left"))

(defn start-all! "Starts those that the cluster begins with." [{:keys [beginners nodes first-class-path] :as cluster}]
  (run! #(start! (update cluster :class-path (fn [own] (or first-class-path own))) (nodes %)) beginners))

(defn dispose!
  "Thaws what is frozen, kills what runs, unmounts what is mounted, and removes the networks."
  [cluster]
  ;; A process that waits for a frozen volume cannot be killed.
  (run! disk/thaw! (mapcat (juxt :disk :logs) (vals (:nodes cluster))))
  (doseq [n (vals (:nodes cluster))]
    (try (kill! n) (catch Exception e (log/warn "cannot kill" (:name n) e))))
  (doseq [n (vals (:nodes cluster))
          [unmount! dir] [[disk/unmount! (:disk n)] [disk/unmount-keeping! (:logs n)]]]
    (try (unmount! dir) (catch Exception e (log/warn "cannot unmount" dir e))))
  (when (:networks? cluster) (net/remove! (vals (:nodes cluster)))))
