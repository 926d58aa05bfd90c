(ns td.cli
  "The command line: `scripts/lib/jepsen help` prints what it takes."
  (:require [clojure.java.io :as io]
            [clojure.pprint :as pprint]
            [clojure.string :as str]
            [td.checker :as checker]
            [td.core :as core]
            [td.feed :as feed]
            [td.generator :as gen]
            [td.http-checker :as http-checker]
            [td.late-delivery :as late-delivery]
            [td.members :as members]
            [td.nemesis :as nemesis]
            [td.outside-writer :as outside-writer]
            [td.partial-failures :as partial-failures]
            [td.proof :as proof]
            [td.reads :as reads]
            [td.rolling-restart :as rolling-restart]
            [td.workload :as workload])
  (:import (java.lang.management ManagementFactory)
           (java.time LocalDateTime)
           (java.time.format DateTimeFormatter)))

(def ^:private usage
  "scripts/lib/jepsen run [OPTIONS]            one workload under faults
scripts/lib/jepsen proof NAME [--small]     leader-kills, power-cut, leader-pauses, linearizable-reads, members, rolling-restart,
                                        feed, late-delivery or outside-writer with --runs N and --seconds N, or upgrade
                                        or migration with --release DIR, the installation of an earlier release
scripts/lib/jepsen --own-network proof partial-failures     see `scripts/check --help partial-failures`

  --workload W     mixed, register, set, http, or anywhere: reads at random masters, with --concurrency 40 (mixed)
  --fault F        none, kill-leader, kill-all, pause-leader, pause-follower, power-cut, transfer, late-delivery,
                   cut-off or cut-off-clients (kill-leader); the last two by `scripts/lib/jepsen --own-network run ...`, as root.
                   Several, separated by commas, take turns; late-delivery lasts throughout and needs --workload http
  --times N        faults (5)
  --rate N         operations per second, about (400)
  --concurrency N  clients (16)
  --seed N         of the operations; printed, so that a run can be repeated (from the clock)
  --dir DIR        where histories and logs go (tests-distributed/target/store/TIME)
  --base-port N    first of 50 ports (a block that no other check uses)
  --installation DIR  the installation to test; nothing is built (the one of this checkout)

Exit codes: 0 as it must be, 1 not so, 2 usage, 77 skipped for want of what the machine lacks.")

(def ^:private defaults
  {:workload "mixed" :fault "kill-leader" :times 5 :rate 400 :concurrency 16 :base-port 23000})

(def ^:private numbers #{:times :rate :concurrency :seed :base-port :runs :seconds :masters :release-masters :patience :pairs})

(def ^:private faults
  "One turn of each fault."
  {"none" [(gen/sleep 5)]
   "late-delivery" [(gen/sleep 5)]
   "kill-leader" [{:f :kill-leader} (gen/sleep 1) {:f :restart} (gen/sleep 2)]
   "kill-all" [{:f :kill-all} {:f :restart} (gen/sleep 3)]
   "power-cut" [{:f :power-cut} {:f :restart} (gen/sleep 3)]
   "transfer" [{:f :transfer} (gen/sleep 2)]
   "pause-leader" [{:f :pause-leader :value 4} (gen/sleep 3)]
   "pause-follower" [{:f :pause-follower :value 4} (gen/sleep 3)]
   "cut-off" (mapcat (fn [lost] [{:f :cut-off :value {:lost lost :seconds 6}} (gen/sleep 3)]) [:both :sent :received])
   "cut-off-clients" [{:f :cut-off :value {:from :clients :lost :both :seconds 3}} (gen/sleep 3)]})

(defn- fault-names [options] (str/split (:fault options) #"," -1))

(defn- fault? [options & names] (boolean (some (set names) (fault-names options))))

(defn- checked [{:keys [workload] :as options}]
  (let [unknown (first (remove faults (fault-names options)))
        too-small (first (filter #(< (get options % 1) 1) [:runs :seconds :release-masters :patience :pairs]))
        problem (when (= "partial-failures" (:name options)) (partial-failures/usage-error options))]
    (cond
      unknown {:error (str "unknown fault '" unknown "'")}
      too-small {:error (str "--" (name too-small) " must be at least 1")}
      problem {:error problem}
      (and (fault? options "late-delivery") (not= "http" workload)) {:error "--fault late-delivery needs --workload http"}
      :else options)))

(defn parse
  "{:command :name ...options}, or {:error text}."
  [arguments]
  (loop [[argument & more] arguments, options {}]
    (cond
      (nil? argument) (checked (merge defaults options))
      (= "--small" argument) (recur more (assoc options :small true))
      (str/starts-with? argument "--")
      (let [k (keyword (subs argument 2))
            value (first more)]
        (cond
          (not (contains? (into #{:workload :fault :faults :targets :dir :release} numbers) k)) {:error (str "unknown option " argument)}
          (nil? value) {:error (str argument " needs a value")}
          (numbers k) (if-let [n (parse-long value)]
                        (recur (rest more) (assoc options k n))
                        {:error (str argument " needs a number, not " value)})
          :else (recur (rest more) (assoc options k value))))
      (nil? (:command options)) (recur more (assoc options :command argument))
      (nil? (:name options)) (recur more (assoc options :name argument))
      :else {:error (str "unexpected: " argument)})))

(def ^:private proofs (assoc proof/proofs "linearizable-reads" reads/linearizable-reads "members" members/members
                              "rolling-restart" rolling-restart/rolling-restart
                              "upgrade" rolling-restart/upgrade "migration" rolling-restart/migration
                              "late-delivery" late-delivery/late-delivery
                              "outside-writer" outside-writer/outside-writer "feed" feed/feed
                              "partial-failures" partial-failures/partial-failures))

(defn- completed [options]
  (merge {:seed (mod (System/nanoTime) 1000000)
          :dir (str (io/file "tests-distributed" "target" "store"
                             (str (.format (LocalDateTime/now) (DateTimeFormatter/ofPattern "yyyyMMdd'T'HHmmss"))
                                  "-" (.pid (java.lang.ProcessHandle/current)))))}
         options))

(defn- faults-of [{:keys [times] :as options}]
  (let [late? (fault? options "late-delivery")]
    (concat (when late? [{:f :delay-requests}])
            [(gen/sleep 2)]
            (mapcat (fn [_] (mapcat faults (fault-names options))) (range times))
            [{:f :stop-load}]
            (when late? [{:f :drain-requests}]))))

(defn- run-one [{:keys [dir base-port seed workload concurrency rate] :as options}]
  (let [{:keys [client] :as chosen} (workload/named workload)
        checkers (cond-> {:replicas checker/replicas} (fault? options "late-delivery") (assoc :late http-checker/delivered-late))
        results (core/run-test!
                 {:name workload :dir dir :seed seed :concurrency concurrency
                  :cluster {:dir (str (io/file dir "cluster")) :base-port base-port
                            :disk (if (fault? options "power-cut") :loop :dir)
                            :networks? (fault? options "cut-off" "cut-off-clients")}
                  :client client
                  :proxy? (:proxy? chosen)
                  :nemesis nemesis/nemesis
                  :generator (workload/course chosen rate (faults-of options))
                  :after (fn [test] {:replicas (core/check-replicas test)})
                  :checker (workload/checker chosen checkers)})]
    (pprint/pprint results)
    (println "Kept in" dir)
    (case (:valid? results) true 0 1)))

(defn- print-anomalies
  "Prints the first wrong answers of each test, because the files of a run on a CI host may not be kept."
  [results]
  (doseq [{:keys [name replay]} (filter #(and (map? %) (not (sorted? %))) (tree-seq map? vals results))
          anomaly (take 3 (:anomalies replay))]
    (println "Wrong answer in" (str name ":") (pr-str anomaly))))

(defn- run-proof [{:keys [name dir seed] :as options}]
  (let [{:keys [verdict lines results]} ((proofs name) options)]
    (run! println lines)
    (when (= :fail verdict) (print-anomalies results))
    (println (format "  %-58s %s" "load of this machine, processors"
                     (let [machine (ManagementFactory/getOperatingSystemMXBean)]
                       (format "%.1f, %d" (.getSystemLoadAverage machine) (.getAvailableProcessors machine)))))
    (println (format "  %-58s %s" "seed; histories, results and logs" (str seed "; " dir)))
    (println (str name ": " (str/upper-case (clojure.core/name verdict))))
    (case verdict :pass 0 :skipped 77 1)))

(defn run-command [arguments]
  (let [{:keys [command error name] :as options} (parse arguments)]
    (cond
      error (do (println error) (println usage) 2)
      (= "run" command) (run-one (completed options))
      (and (= "proof" command) (proofs name)) (run-proof (completed options))
      :else (do (println usage) (if (= "help" command) 0 2)))))

(defn -main [& arguments]
  (let [code (try (run-command arguments)
                  (catch Throwable e
                    (.printStackTrace e)
                    1))]
    (shutdown-agents)
    (flush)
    (System/exit code)))
