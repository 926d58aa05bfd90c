(ns td.nemesis
  "Faults. A nemesis is a function of (test, operation) to the operation with what it did as its :value; td.interpreter runs
  it on a thread of its own. The test carries :cluster and :admin (a Java client for the harness's own questions).

    :kill-leader    kill -9 of whoever leads; waits until another one serves
    :kill-at        has whoever leads kill itself at the failpoint in :value; waits until another one serves
    :restart        starts what is dead; waits until everybody has caught up. The load is throttled until the ports are open
    :kill-all       kill -9 of all, as close together as it gets
    :power-cut      freezes all, cuts their file systems off, kills them, mounts what is left
    :pause-leader   SIGSTOP of the leader, for the seconds in :value, then SIGCONT; remembers it under :pin
                    With the value {:seconds N}, the pause also lasts until another leader has applied writes
    :pause-follower the same for a master that does not lead
    :delay-requests td.proxy delivers some mutations late or twice from now on, also during other faults
    :drain-requests ends that; waits until the proxy has delivered what it holds
    :cut-off        what the leader sends to the other masters (:lost :sent), what they send to it (:received), or :both gets
                    lost for some :seconds; with :from :clients, what it and the clients send each other. Needs td.net
    :join           starts a master that is not a member yet
    :wipe           a master loses its disk and comes back with an empty one
    :change         members come, go, or get or lose their vote; see td.membership
    :roll           all masters are restarted one after the other by scripts/roll
    :finalize       the leader raises the format level after an upgrade
    :transfer       the leader hands over to the master in :value, or else to the next one
    :await-writes   waits until the cluster has applied some more entries, or with a :value, until it has reached that index
    :stop-load      ends td.generator/until-stopped"
  (:require [td.cluster :as cluster]
            [td.disk :as disk]
            [td.log :as log]
            [td.membership :as membership]
            [td.net :as net]
            [td.proxy :as proxy]
            [td.roll :as roll])
  (:import (io.cadastre.client MetadataClient)
           (io.cadastre.core.error MetadataException)))

(defn- nodes [test] (vals (cluster/started (:cluster test))))

(defn- leading [test] (get-in test [:cluster :nodes (cluster/await-leader (:admin test) cluster/hang-s)]))

(defn- kill-leader [test]
  (let [victim (leading test)]
    (cluster/kill! victim)
    {:killed (:name victim)
     :leader (cluster/await-leader (:admin test) cluster/hang-s (:name victim))}))

(defn- newest-index [test]
  (reduce max (cluster/await-true "a master to answer" cluster/hang-s #(seq (cluster/applied (:admin test))))))

(def ^:private some-entries 20)

(defn- await-writes [test index]
  (let [target (or index (+ (newest-index test) some-entries))]
    (cluster/await-true "writes" cluster/hang-s #(newest-index test) #(>= (newest-index test) target))
    {:index target}))

(defn transfer! [test to]
  (let [from (:name (leading test))
        to (or to (second (drop-while #(not= from %) (cycle (map :name (nodes test))))))]
    ;; A transfer is abandoned after an election timeout, which a busy host may exceed.
    (cluster/await-true (str "the transfer to " to) cluster/hang-s
                        #(try (.transferLeadership (.admin ^MetadataClient (:admin test)) to)
                              true
                              (catch MetadataException e
                                (when-not (.retryable (.code e)) (throw e))
                                (log/warn "The transfer is repeated:" (.getMessage e)))))
    {:from from :to to}))

(def ^:private failpoint-exit-code 71)

(defn- kill-at [test point]
  (let [victim (leading test)]
    (cluster/arm! victim point)
    (cluster/await-true (str (:name victim) " to get to " point) cluster/hang-s #(not (cluster/alive? victim)))
    (when-not (= failpoint-exit-code (cluster/exit-code victim))
      (throw (IllegalStateException. (str (:name victim) " ended with exit code " (cluster/exit-code victim)))))
    (log/info (:name victim) "killed itself at" point)
    {:killed (:name victim)
     :at (keyword point)
     :leader (cluster/await-leader (:admin test) cluster/hang-s (:name victim))}))

(defn- restart [test]
  (let [dead (doall (remove cluster/alive? (nodes test)))]
    ;; A JVM starts on one thread, which gets little CPU time beside the threads of the load.
    (reset! (:throttled test) true)
    (try
      (run! #(cluster/start! (:cluster test) %) dead)
      (cluster/await-all (:admin test) (cluster/started (:cluster test)) cluster/hang-s)
      (finally (reset! (:throttled test) false)))
    (cluster/await-leader (:admin test) cluster/hang-s)
    ;; Under load nobody stands still: caught up means past where the foremost was.
    (let [target (newest-index test)]
      (cluster/await-true "all masters to catch up" cluster/hang-s
                          #(map (partial min target) (cluster/applied (:admin test)))
                          (fn []
                            (cluster/check-alive! dead)
                            (let [infos (vals (cluster/infos (:admin test)))]
                              (and (= (count infos) (count (nodes test)))
                                   (every? #(>= (:applied %) target) infos))))))
    {:started (mapv :name dead)}))

(defn- kill-all [test]
  (let [killers (doall (map #(future (cluster/kill! %)) (nodes test)))]
    (run! deref killers)
    {:killed (mapv :name (nodes test))}))

(defn- power-cut [test]
  (run! cluster/pause! (nodes test))
  (disk/cut-off! (map :disk (nodes test)))
  (run! cluster/kill! (nodes test))
  (run! #(disk/remount! (:disk %)) (nodes test))
  {:cut (mapv :name (nodes test))})

(defn- pause [test victim value]
  (let [seconds (:seconds value value)
        end (+ (System/currentTimeMillis) (long (* 1000 seconds)))]
    (reset! (:pin test) (:rpc victim))
    (cluster/pause! victim)
    (try
      (when (map? value)
        (cluster/await-leader (:admin test) cluster/hang-s (:name victim))
        (await-writes test nil))
      (Thread/sleep (long (max 0 (- end (System/currentTimeMillis)))))
      (finally (cluster/resume! victim)))
    {:paused (:name victim) :seconds seconds}))

(defn- cut-off [test {:keys [seconds lost from] :as how}]
  (let [victim (leading test)
        others (if (= :clients from) [net/harness] (remove #{victim} (nodes test)))
        sent (for [other others] [victim other])
        received (for [other others] [other victim])
        pairs (case lost :sent sent, :received received, :both (concat sent received))]
    (try
      (net/lose! pairs)
      (log/info "cut off" (:name victim) how)
      (Thread/sleep (long (* 1000 seconds)))
      (finally (net/heal! pairs)))
    (log/info "joined" (:name victim) "again")
    (assoc how :cut-off (:name victim))))

(defn nemesis [test {:keys [f value] :as operation}]
  (try
    (assoc operation :value (case f
                              :kill-leader (kill-leader test)
                              :kill-at (kill-at test value)
                              :restart (restart test)
                              :kill-all (kill-all test)
                              :power-cut (power-cut test)
                              :pause-leader (pause test (leading test) value)
                              :pause-follower (pause test (rand-nth (remove #{(leading test)} (nodes test))) value)
                              :delay-requests (proxy/delay! (:proxy test) proxy/default-delays)
                              :drain-requests (proxy/drain! (:proxy test))
                              :cut-off (cut-off test value)
                              :join (membership/join! test value)
                              :wipe (membership/wipe! test value)
                              :change (membership/change! test cluster/hang-s value)
                              :roll (roll/roll! test)
                              :finalize (.getLevel (.finalizeUpgrade (.admin ^MetadataClient (:admin test))))
                              :transfer (transfer! test value)
                              :await-writes (await-writes test value)
                              :stop-load value))
    (catch Exception e
      (log/warn "A fault failed:" f e)
      (assoc operation :error [:failed (.getMessage e)]))))
