(ns td.partial-nemesis
  "Applies a fault of td.partial-faults to the :leader, a :follower or :all masters, or a :pair of faults to the leader and
  a follower. Such an episode has three operations:

    :break   injects the fault in :value {:fault :target}
    :endure  waits until the fault has lasted its minimum time and, if it is on one master, until writes have resumed
    :heal    ends the fault, and waits until the cluster has recovered

  Meanwhile the nemesis notes who leads, and restarts the masters that end, as a supervisor would. Once a cluster has not
  recovered, its remaining episodes are :skipped. The test carries :partial, the result of `state`."
  (:require [clojure.string :as str]
            [td.client :as client]
            [td.cluster :as cluster]
            [td.http :as http]
            [td.log :as log]
            [td.membership :as membership]
            [td.nemesis :as nemesis]
            [td.partial-checker :as verdict]
            [td.partial-faults :refer [traits]])
  (:import (io.cadastre.client MetadataClient)
           (io.cadastre.core.error MetadataException)
           (io.cadastre.core.json JsonReader)
           (java.time Duration)))

(defn state
  "patience: the seconds after which a fault ends although writes have not resumed; nil for 10 s beyond the fault's limit."
  [patience]
  {:patience patience :writes (atom []) :episode (atom nil) :abandoned? (atom false)})

(defn- seconds-since [time] (/ (- (System/nanoTime) time) 1e9))

;; ---- the client

(def ^:private connection-s
  "A client connects again after this time, as short-lived programs do. Some faults affect only new connections."
  4)

(defrecord WatchedClient [inner thread opened]
  client/Client
  (open! [_ test thread] (WatchedClient. inner thread (atom [(System/nanoTime) (client/open! inner test thread)])))
  (invoke! [_ test operation]
    (when (< connection-s (seconds-since (first @opened)))
      (client/close! (second @opened) test)
      (reset! opened [(System/nanoTime) (client/open! inner test thread)]))
    (let [done (client/invoke! (second @opened) test operation)]
      (when (verdict/write? done)
        (swap! (get-in test [:partial :writes]) conj {:time (System/nanoTime) :mount? (verdict/on-mount? done)}))
      done))
  (close! [_ test] (client/close! (second @opened) test)))

(defn watched "A client that reports its acknowledged writes to the nemesis." [inner] (->WatchedClient inner nil nil))

(defn- writes-flow?
  "Whether the writes that match have been fast for some seconds, up to now."
  [test matches?]
  (some-> (verdict/steady (sort (map :time (filter matches? @(get-in test [:partial :writes]))))) peek seconds-since (< 0.5)))

;; ---- watching

(def ^:private restart-s "The supervisor's pause before it starts a master again that has ended once more." 5)

(defn- nodes [test] (vals (get-in test [:cluster :nodes])))

(defn- episode [test] (get-in test [:partial :episode]))

(defn- note! [test event]
  (swap! (episode test) update :seen #(cond-> % (not= event (peek %)) (conj event))))

(defn- supervise! [test]
  (doseq [{:keys [name] :as node} (remove cluster/alive? (nodes test))
          :let [started (get-in @(episode test) [:started name])]]
    (note! test {:ended name})
    (when (or (nil? started) (< restart-s (seconds-since started)))
      (log/info name "has ended with exit code" (cluster/exit-code node))
      (cluster/start! (:cluster test) node)
      (swap! (episode test) #(-> % (assoc-in [:started name] (System/nanoTime)) (update :restarts inc))))))

(defn- observe! [test]
  (let [infos (cluster/infos (:admin test))
        [leader {:keys [term]}] (last (sort-by (comp :term val) (filter #(= "LEADER" (:role (val %))) infos)))]
    (supervise! test)
    (cond leader (when (cluster/alive? (get-in test [:cluster :nodes leader])) (note! test {:leader leader :term term}))
          (empty? infos) (note! test :silence))))

(defn- watch!
  "Observes and supervises until (done?) is truthy, for at most these seconds. Returns its last value."
  [test seconds done?]
  (let [start (System/nanoTime)]
    (loop []
      (observe! test)
      (or (done?)
          (when (< (seconds-since start) seconds)
            (Thread/sleep 200)
            (recur))))))

;; ---- :break

(defn- victims
  "A fault on one master spares those that run another installation."
  [{:keys [admin] :as test} target]
  (let [own (remove :installation (nodes test))
        leads? #(= (:name %) (cluster/await-leader admin cluster/hang-s))]
    (when-not (some leads? own) (nemesis/transfer! test (:name (first own))))
    (case target
      :leader [(cluster/await-true "a leader" cluster/hang-s #(first (filter leads? own)))]
      :follower [(first (remove leads? (concat own (nodes test))))]
      :pair (into (victims test :leader) (victims test :follower))
      :all (vec (nodes test)))))

(defn- break! [test {:keys [fault target] :as chosen}]
  (reset! (episode test) (assoc chosen :seen [] :restarts 0 :repairs []))
  (let [{:keys [prepare!]} (traits fault)
        victims (victims test target)]
    (when prepare! (run! prepare! victims))
    (observe! test)
    (log/info fault "on" target (mapv :name victims))
    (swap! (episode test) assoc :victims victims)
    ;; In a pair, the follower comes first, while the leader still responds.
    (doseq [[node its] (if (= :pair target) (reverse (map vector victims fault)) (map vector victims (repeat fault)))
            :let [repair! ((:break! (traits its)) test node)]]
      (swap! (episode test) update :repairs conj repair!))
    (reset! (get-in test [:partial :writes]) [])
    {:fault fault :target target :masters (mapv :name victims)}))

;; ---- :endure

(defn- impatient ^MetadataClient [test] (.withTimeout ^MetadataClient (:admin test) (Duration/ofSeconds 5)))

(defn- try-transfer!
  "Returns whether the master has become the leader. A busy host may need several attempts."
  [test name]
  (loop [attempts 3]
    (let [^MetadataException error (try (.transferLeadership (.admin (impatient test)) name)
                                        nil
                                        (catch MetadataException e e))]
      (log/info "transfer to" (str name ":") (if error (.getMessage error) "done"))
      (observe! test)
      (if (and error (< 1 attempts) (.retryable (.code error)))
        (recur (dec attempts))
        (nil? error)))))

(defn- offer-leadership!
  "Tries to have the victim elected. If the leader refuses to hand over, it is paused until another master leads."
  [{:keys [admin] :as test} {:keys [name]}]
  (watch! test 3 (constantly false))
  ;; A master that was killed either answers again or refuses to start.
  (watch! test cluster/hang-s #(or ((cluster/infos admin) name) (< 1 (:restarts @(episode test)))))
  (when ((cluster/infos admin) name)
    (when (= name (cluster/leader admin))
      (try-transfer! test (first (remove #{name} (map :name (nodes test))))))
    (when-let [leader (and (not (try-transfer! test name)) (not (:corrupts? (traits (:fault @(episode test)))))
                           (get-in test [:cluster :nodes (cluster/leader admin)]))]
      (cluster/pause! leader)
      (try
        (watch! test 20 #(cluster/leader admin))
        (finally (cluster/resume! leader))))))

(def ^:private flood-reads "More than the 65,536 lines that the audit log queues." 70000)

(defn- flood!
  "Reads until the audit queue is full, a master without the fault answers, or no master has answered for 20 s. The history does
  not record these reads."
  [test victims]
  (let [reads (atom 0)
        answered (atom (System/nanoTime))
        done? (atom false)
        read! (fn []
                (let [node (.node (.served (.getStatus (impatient test) "/")))]
                  (reset! answered (System/nanoTime))
                  (when (or (<= flood-reads (swap! reads inc)) (not-any? #(= node (:name %)) victims))
                    (reset! done? true))))]
    (dotimes [_ 16] (future (while (not @done?) (try (read!) (catch MetadataException _)))))
    (try
      (watch! test cluster/hang-s #(or @done? (< 20 (seconds-since @answered))))
      (finally (reset! done? true)))
    (log/info "flooded with" @reads "reads")))

(defn- minimum-s
  "A fault lasts long enough for a hand-over, and on all masters for several."
  [fault target]
  (if (= :all target) (if (:slow? (traits fault)) 40 15) 8))

(defn- endure! [test]
  (let [{:keys [fault target victims no-majority?]} @(episode test)
        {:keys [lead? flood? store?]} (traits fault)
        all? (= :all target)
        patience (or (get-in test [:partial :patience]) (+ 10 (verdict/limit-s fault)))]
    (when (and lead? (not all?)) (offer-leadership! test (first victims)))
    (when flood? (flood! test victims))
    (watch! test (minimum-s fault target) (constantly false))
    (when-not (or all? no-majority?)
      (watch! test (- patience (minimum-s fault target)) #(writes-flow? test (if store? :mount? any?))))))

;; ---- :heal

(def ^:private recovery-s "A cluster that needs longer to recover is abandoned." 120)

(def ^:private fault-warnings #"MASTER_UNFIT|CLOCK_OFFSET|STORE_UNUSABLE|SLOW_COMMITS|DISK_LOW|SNAPSHOT_TRANSFER_FAILED|MEMBER_.*")

(defn- complaint [{:keys [name host http-port]}]
  (let [health (some-> (http/send! (str host ":" http-port) {:target "/health"} 5000) ^String (:body) JsonReader/read)
        warnings (filter #(re-matches fault-warnings %) (get health "warningCodes"))]
    (cond (nil? health) (str name " does not answer")
          (not (get health "ready")) (str name " is not ready")
          (seq warnings) (str name " warns of " (str/join ", " warnings)))))

(defn- unrecovered
  "Why the cluster has not recovered, or nil if it has. All masters must have applied this index."
  [test index]
  (or (some complaint (nodes test))
      (when (< (count (filter #(<= index %) (cluster/applied (:admin test)))) (count (nodes test))) "a master lags")
      (when-not (writes-flow? test (complement :mount?)) "writes fail or stall")
      (when-not (writes-flow? test :mount?) "writes on the mount fail or stall")))

(defn- rebuild!
  "Follows the manual's procedure for a lost disk."
  [test {:keys [name]}]
  (membership/wipe! test name)
  (membership/change! test cluster/hang-s [:replace name]))

(defn- heal! [test]
  (let [{:keys [fault target victims repairs]} @(episode test)]
    (run! #(%) repairs)
    (swap! (episode test) dissoc :started)
    (when (and (:corrupts? (traits fault)) (not= :all target)) (run! #(rebuild! test %) victims))
    (reset! (get-in test [:partial :writes]) [])
    (let [index (reduce max 0 (cluster/applied (:admin test)))
          reason (volatile! nil)]
      (watch! test recovery-s #(not (vreset! reason (unrecovered test index))))
      (log/info fault "on" target (if @reason (str "has not healed: " @reason) "has healed"))
      (reset! (get-in test [:partial :abandoned?]) (some? @reason))
      (assoc (select-keys @(episode test) [:seen :restarts]) :unrecovered @reason))))

(defn nemesis [test {:keys [f value] :as operation}]
  (let [abandoned? (get-in test [:partial :abandoned?])]
    (cond
      (not (#{:break :endure :heal} f)) (nemesis/nemesis test operation)
      @abandoned? (assoc operation :value :skipped)
      :else (try
              (assoc operation :value (case f :break (break! test value) :endure (endure! test) :heal (heal! test)))
              (catch Exception e
                (log/warn "A fault failed:" f e)
                (when (= :heal f) (reset! abandoned? true))
                (assoc operation :error [:failed (str e)]))))))
