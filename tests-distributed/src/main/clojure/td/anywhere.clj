(ns td.anywhere
  "Reads at whichever master the operation names, in one attempt, over plain gRPC; all other operations by another client.
  The :value of such a :stat or :list has also

    :master      its place among the test's masters
    :level       :linearizable, :session, :bounded (with :bound-ms) or :local
    :timeout-ms  after which it is given up

  and its completion :age-ms, by which the answer may lag by its own account, if it says so.

  A few threads together are a session: what one has seen or changed, the others' :session reads must show. Their completions
  have the state index that was asked for under :seen."
  (:require [td.client :as client]
            [td.namespace-client :as nc]
            [td.wire :as wire])
  (:import (io.cadastre.core.api.proto CallRequest CallResponse ErrorInfo FileStatus GetStatus ListPage ListRequest ReadLevel
                                       ServedAt)
           (io.cadastre.core.block FrameReader Frames)
           (io.grpc ManagedChannel Status$Code StatusRuntimeException)))

(def ^:private sessions 4)

(def ^:private levels
  {:linearizable ReadLevel/LINEARIZABLE :session ReadLevel/SESSION :bounded ReadLevel/BOUNDED :local ReadLevel/LOCAL})

(defn- call-request ^CallRequest [{:keys [path level bound-ms timeout-ms]} seen]
  (-> (CallRequest/newBuilder)
      (.setCaller wire/caller)
      (.setAnyMaster true)
      (.setReadLevel (levels level))
      (.setSessionIndex (long seen))
      (.setBoundMillis (int (or bound-ms 0)))
      (.setTimeoutMillis (int timeout-ms))
      (.setGetStatus (-> (GetStatus/newBuilder) (.setPath path)))
      .build))

(defn- list-request ^ListRequest [{:keys [path recursive? level bound-ms timeout-ms]} seen]
  (-> (ListRequest/newBuilder)
      (.setCaller wire/caller)
      (.setAnyMaster true)
      (.setReadLevel (levels level))
      (.setSessionIndex (long seen))
      (.setBoundMillis (int (or bound-ms 0)))
      (.setTimeoutMillis (int timeout-ms))
      (.setBlockVersion Frames/VERSION)
      (.setPath path)
      (.setRecursive (boolean recursive?))
      .build))

(defn- refused [operation ^ErrorInfo error]
  (assoc operation :type :fail :error [(keyword (.getCode error)) (.getMessage error)]))

(defn- answered [operation ^ServedAt served answer]
  (cond-> (assoc operation
                 :type :ok :idx (.getStateIndex served) :term (.getTerm served) :node (.getNode served)
                 :answer answer)
    ;; The greatest unsigned number: not known.
    (not (neg? (.getAgeMillis served))) (assoc :age-ms (.getAgeMillis served))))

(defn- stat [channel {:keys [value] :as operation} seen]
  (let [^CallResponse response (.call (wire/stub channel (:timeout-ms value)) (call-request value seen))]
    (if (.hasError response)
      (refused operation (.getError response))
      (answered operation (.getServed response) (nc/status (.getStatus response))))))

(defn- listing [channel {:keys [value] :as operation} seen]
  (let [pages (vec (iterator-seq (.list (wire/stub channel (:timeout-ms value)) (list-request value seen))))
        named (fn [^FileStatus s] [(if (:recursive? value) (.getPath s) (.getName s)) (nc/status s)])]
    (if-let [^ListPage failed (first (filter #(.hasError ^ListPage %) pages))]
      (refused operation (.getError failed))
      (answered operation
                (.getServed ^ListPage (first pages))
                (into {} (comp (mapcat #(FrameReader/entries %)) (map named)) pages)))))

(defn- read-at [^ManagedChannel channel {:keys [f] :as operation} seen]
  (try
    (case f
      :stat (stat channel operation seen)
      :list (listing channel operation seen))
    (catch StatusRuntimeException e
      ;; Else a master that was started again is not found for as long as it was away.
      (when (= Status$Code/UNAVAILABLE (.getCode (.getStatus e))) (.resetConnectBackoff channel))
      (assoc operation :type :fail :error [:no-answer (str (.getStatus e))]))))

(defrecord Anywhere [inner newest session channels]
  client/Client
  (open! [_ test thread]
    (Anywhere. (client/open! inner test thread) newest (mod thread sessions) (wire/open! (:masters test))))
  (invoke! [_ test {:keys [value] :as operation}]
    (let [seen (get @newest session 0)
          done (if-let [master (:master value)]
                 (cond-> (read-at (channels master) operation seen)
                   (= :session (:level value)) (assoc :seen seen))
                 (client/invoke! inner test operation))]
      (when (= :ok (:type done)) (swap! newest update session (fnil max 0) (:idx done)))
      done))
  (close! [_ test]
    (client/close! inner test)
    (wire/close! channels)))

(defn client "All but such reads go to this client." [inner] (->Anywhere inner (atom {}) nil nil))
