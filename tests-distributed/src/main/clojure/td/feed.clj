(ns td.feed
  "The proof that the consumers of a change feed equal the namespace while masters are killed, paused and partitioned.

  A consumer starts with the existing entries. Then it repeatedly lists the namespace, applies the changes up to the listing's state
  index, and compares. Each change must also fit what the consumer has, so a repeated or reordered one is found too."
  (:require [clojure.string :as str]
            [td.cluster :as cluster]
            [td.core :as core]
            [td.proof :as proof]
            [td.series :as series]
            [td.workload :as workload])
  (:import (io.cadastre.client FeedOptions ListOptions MetadataClient Page)
           (io.cadastre.core.api.proto FeedChange FeedPage FileStatus)
           (io.cadastre.core.config ReadFrom)
           (io.cadastre.core.error ErrorCode MetadataException)
           (java.time Duration)))

(def ^:private page-changes 20)

(def ^:private new-consumer {:position "existing" :entries (sorted-map) :moving #{} :index 0})

(defn- violation [problem details] (throw (ex-info problem {:violation details})))

(defn- subtree [entries path] (cons path (keys (subseq entries >= (str path "/") < (str path "0")))))

(defn- apply-change [{:keys [entries moving index] :as consumer} ^FeedChange change]
  (let [kind (keyword (str/lower-case (.getKind change)))
        path (.getPath change)
        source (.getOldPath change)
        inode (.getInode change)
        gone (case kind :deleted (subtree entries path), :renamed (subtree entries source), nil)]
    (when-not (and (<= index (.getStateIndex change))
                   (= (contains? entries path) (contains? #{:completed :changed :deleted} kind))
                   (or (not= :renamed kind) (entries source) (moving source)))
      (violation "a change does not fit" [kind path (.getStateIndex change)]))
    (assoc consumer
           :position (.getPosition change)
           :index (.getStateIndex change)
           :moving (if (entries source) (set gone) moving)
           :entries (cond-> (apply dissoc entries gone)
                      (not= :deleted kind) (assoc path [(.getId inode) (.getSize inode) (.getMode inode) (.getIncomplete inode)])))))

(defn- retrying [what f]
  (cluster/await-true what cluster/hang-s
                      #(try (f)
                            (catch MetadataException e
                              (when-not (or (.retryable (.code e)) (= ErrorCode/VIEW_EXPIRED (.code e))) (throw e))))))

(defn- catch-up "Applies all changes up to this state index." [^MetadataClient client consumer counts index]
  (let [^FeedPage page (retrying "a page" #(.value (.read (.feeds client) "/" (:position consumer) page-changes (Duration/ofMillis 100))))
        [due later] (split-with #(<= (.getStateIndex ^FeedChange %) index) (.getChangesList page))
        consumer (cond-> (reduce apply-change consumer due) (empty? later) (assoc :position (.getPosition page)))]
    (swap! counts update :changes + (count due))
    (if (and (empty? later) (.getMore page)) (recur client consumer counts index) consumer)))

(defn- listing [^MetadataClient client]
  (with-open [stream (.list client "/" (.withRecursive ListOptions/DEFAULT true))]
    (let [pages (vec (iterator-seq stream))]
      {:index (.stateIndex (.served ^Page (first pages)))
       :entries (into {} (for [^Page page pages, ^FileStatus entry (.entries page)]
                           [(.getPath entry) [(.getId entry) (.getSize entry) (.getMode entry) (.getIncomplete entry)]]))})))

(defn- compared [client consumer counts]
  (let [{:keys [index entries]} (retrying "a listing" #(listing client))
        {own :entries :as consumer} (catch-up client consumer counts index)]
    (when-not (= entries own)
      (violation "the consumer differs from a listing" [index (take 5 (remove #(= (entries %) (own %)) (keys (merge own entries))))]))
    (swap! counts update :comparisons inc)
    consumer))

(defn- consume
  "Runs until `stopped` is delivered, and compares once more. With `restarts?`, it begins again after each comparison."
  [client stopped restarts?]
  (let [counts (atom {:changes 0 :comparisons 0})]
    (try
      (loop [previous nil]
        (let [consumer (or previous (catch-up client new-consumer counts Long/MAX_VALUE))
              last? (deref stopped 500 false)
              consumer (compared client consumer counts)]
          (if last? @counts (recur (when-not restarts? consumer)))))
      (catch clojure.lang.ExceptionInfo e
        (if-let [details (:violation (ex-data e))]
          (assoc @counts :violation [(ex-message e) details])
          (throw e))))))

(defn- start-consumers! [{:keys [admin cluster]} stopped]
  (.create (.feeds ^MetadataClient admin) "/" FeedOptions/DEFAULT)
  (vec (for [[masters restarts?] [[ReadFrom/LEADER false] [ReadFrom/ANY false] [ReadFrom/ANY true]]]
         (future (cluster/with-client cluster #(consume (.withReadFrom ^MetadataClient % masters) stopped restarts?))))))

(defn- checker [{:keys [consumers]} _history]
  (let [violations (keep :violation consumers)]
    {:valid? (cond (seq violations) false, (and (seq consumers) (every? (comp pos? :changes) consumers)) true, :else :unknown)
     :violations violations
     :changes (reduce + (map :changes consumers))
     :comparisons (reduce + (map :comparisons consumers))}))

(defn- test-with [options name settings]
  (let [stopped (promise)
        consumers (promise)
        mixed (assoc (workload/named "mixed") :before #(deliver consumers (start-consumers! % stopped)))]
    (-> (proof/test-map options name mixed
                        (-> settings
                            (assoc :concurrency 8 :rate proof/gentle-rate :java-options cluster/restarted-java-options)
                            (assoc-in [:checkers :feed] checker)))
        (assoc :after (fn [_] (deliver stopped true) {:consumers (mapv deref @consumers)}))
        proof/replicas-too)))

(defn- test-map [options name]
  (test-with options name {:faults [(series/rounds options) (proof/load-for 1) proof/stop-load]
                           :networks? (:partitions? options)
                           :checkers (series/fault-checkers options {})}))

(defn- finds-planted-gap? [options]
  (-> (test-with options "feed-control" {:faults [(proof/load-for 3) (proof/fault :await-writes 200) proof/stop-load]
                                         :properties {"cadastre.test.failpoints" "feed-page=skip"}})
      core/run-test! :feed :valid? false?))

(defn- summary [{{:keys [changes comparisons violations]} :feed :as results}]
  (series/summary results (cons (format "%d changes, %d comparisons" changes comparisons) (map pr-str violations))))

(defn feed [options]
  (let [result (series/prove {:name "feed" :runs 10 :test-map test-map :describe summary} options)
        found? (finds-planted-gap? options)]
    (cond-> (update result :lines concat (proof/rows "control: a planted gap is found" found?))
      (not found?) (assoc :verdict :fail))))
