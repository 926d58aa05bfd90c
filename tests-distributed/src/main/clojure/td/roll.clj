(ns td.roll
  "A rolling restart as operators do it: scripts/roll tells each master to stop, and whoever keeps the services starts it again."
  (:require [clojure.java.io :as io]
            [clojure.string :as str]
            [td.cluster :as cluster])
  (:import (java.io File)))

(def ^:private stop-it "kill -TERM $(cat %s/{name}/master.pid)")

(defn- start-again!
  "As a service manager does; a master that was told to stop ends with 0."
  [cluster node]
  (when-not (zero? (cluster/exit-code node))
    (throw (IllegalStateException. (str (:name node) " ended with exit code " (cluster/exit-code node)))))
  (cluster/start! cluster node))

(defn- attempt!
  "Returns nil if scripts/roll refused to begin: on a busy host a master may look unhealthy for a moment."
  [cluster]
  (let [^File out (io/file (:dir cluster) "roll.log")
        nodes (vals (cluster/started cluster))
        begun (System/nanoTime)
        ^Process roll (.start (doto (ProcessBuilder. ^java.util.List ["scripts/roll"
                                                                      "--accept-exact"
                                                                      (str "--timeout=" cluster/hang-s "s")
                                                                      (str "--masters=" (str/join "," (:masters cluster)))
                                                                      (format stop-it (:dir cluster))])
                                (.redirectErrorStream true)
                                (.redirectOutput out)))]
    (try
      (while (.isAlive roll)
        (run! #(start-again! cluster %) (remove cluster/alive? nodes))
        (Thread/sleep 100))
      (finally (.destroy roll)))
    (cond
      (zero? (.exitValue roll)) {:restarted (mapv second (re-seq #"(?m)^Restarting (\S+)" (slurp out)))
                                 :took-ms (quot (- (System/nanoTime) begun) 1000000)}
      (str/includes? (slurp out) "nothing was restarted") nil
      :else (throw (IllegalStateException. (str "scripts/roll: exit code " (.exitValue roll) ": " (slurp out)))))))

(defn roll! [{:keys [cluster]}]
  (cluster/await-true "a healthy cluster to roll" cluster/hang-s #(attempt! cluster)))
