(ns td.core
  "A test is a map; `run-test!` takes it from an empty directory to a verdict.

    :name :dir :seed :concurrency
    :cluster      options of td.cluster/create!, replaced by the cluster
    :client       td.client/Client, opened once per thread and process
    :proxy?       optional: the client needs td.proxy; adds :proxy, and its :deliveries for the checker
    :nemesis      see td.nemesis
    :generator    see td.generator
    :checker      see td.checker
    :before       optional: function of (test) before the first operation, with masters running
    :after        optional: function of (test) after the last operation, with masters running; its map is merged into
                  the test for the checker

  Added on the way: :masters, :admin, :pin, :initial (the namespace before the first operation)."
  (:refer-clojure :exclude [run!])
  (:require [clojure.java.io :as io]
            [td.checker :as checker]
            [td.cluster :as cluster]
            [td.interpreter :as interpreter]
            [td.log :as log]
            [td.model :as model]
            [td.namespace-client :as nc]
            [td.proxy :as proxy]
            [td.stalls :as stalls]
            [td.store :as store])
  (:import (io.cadastre.client Answer MetadataClient)
           (io.cadastre.core.api.proto CheckStateResult StateHashResult)
           (java.time Duration)))

(defn- initial
  "The namespace before the first operation; nobody changes it meanwhile."
  [^MetadataClient c]
  (let [^Answer answer (.getStatus c "/")
        root (nc/status (.value answer))
        listing (:answer (nc/invoke-with c {:f :list :value {:path "/" :recursive? true}}))]
    (assert (and (= model/root-id (:id root)) listing) (str "not a new cluster: " root))
    {:index (.stateIndex (.served answer))
     :state (model/state-of root listing)}))

(defn check-replicas
  "Has every replica hash its whole state at one index, and compares. To be called with all masters up."
  [{:keys [^MetadataClient admin cluster]}]
  (cluster/await-level admin (cluster/started cluster) cluster/hang-s)
  (let [^CheckStateResult result (.checkState (.admin (.withTimeout admin (Duration/ofSeconds cluster/hang-s))))]
    {:verdict (keyword (.getVerdict result))
     :index (.getIndex result)
     :hashes (into (sorted-map)
                   (map (fn [^StateHashResult m] [(.getNode m) {:state (.getState m) :hash (.getHash m) :rows (.getRows m)}]))
                   (.getMembersList result))}))

(defn- findings
  "What :after finds. A master that has ended by itself, or does not answer, is a finding too, and no reason to lose the
  others."
  [test]
  (try
    (when-let [after (:after test)] (after test))
    (catch Exception e
      (log/warn "The masters could not be examined after the last operation:" e)
      {:unexamined (str e)})))

(defn conclude!
  "Examines the masters, judges the history, and keeps the results in results.edn; gives them. They are not valid if the
  masters could not be examined."
  [test history]
  (let [{:keys [checker dir unexamined] :as test} (merge test (findings test))
        results (merge (checker test history) (select-keys test [:name :seed :stalls :unexamined]))
        results (cond-> results
                  unexamined (update :valid? #(checker/merge-valid [% :unknown])))]
    (store/save-results! dir results)
    results))

(defn- interpret!
  "Runs the generator. Returns [test history]."
  [{:keys [proxy? cluster seed dir] :as test}]
  (if-not proxy?
    [test (interpreter/run! test)]
    (with-open [proxy (proxy/start! (update-vals (:nodes cluster) #(str (:host %) ":" (:http-port %))) seed)]
      (let [history (interpreter/run! (assoc test :proxy proxy))
            _ (proxy/drain! proxy)
            deliveries (proxy/deliveries proxy)]
        (store/save-deliveries! dir deliveries)
        [(assoc test :deliveries deliveries) history]))))

(defn- run-on! [test cluster]
  (with-open [admin (nc/java-client (:masters cluster) {:timeout-ms 240000})]
    (cluster/start-all! cluster)
    ;; This one first: it says at once which master has ended.
    (cluster/await-all admin (cluster/started cluster) cluster/hang-s)
    (cluster/await-leader admin cluster/hang-s)
    (let [test (assoc test :cluster cluster :masters (:masters cluster) :admin admin :pin (atom nil) :throttled (atom false))
          _ (when-let [before (:before test)] (before test))
          test (assoc test :initial (initial admin))
          stalls (stalls/watch!)
          [test history] (interpret! test)
          test (assoc test :stalls (stalls))]
      (store/save-history! (:dir test) history)
      (log/info (count history) "events in" (str (io/file (:dir test) "history.edn")))
      (conclude! test history))))

(defn run-test!
  "Runs a test; gives its results, which are also in results.edn under :dir, as is why there are none."
  [test]
  (let [cluster (cluster/create! (:cluster test))
        dispose (Thread. ^Runnable #(cluster/dispose! cluster))]
    (.addShutdownHook (Runtime/getRuntime) dispose)
    (try
      (log/info "test" (:name test) "seed" (:seed test) "in" (str (:dir test)))
      (run-on! test cluster)
      (catch Exception e
        (store/save-results! (:dir test) {:valid? :unknown :name (:name test) :seed (:seed test) :unexamined (str e)})
        (throw e))
      (finally
        (cluster/dispose! cluster)
        (.removeShutdownHook (Runtime/getRuntime) dispose)))))
