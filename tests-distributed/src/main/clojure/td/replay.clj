(ns td.replay
  "The main checker: replays the acknowledged operations of a history in the order of their state indexes through the
  executable namespace, and asks of every single answer whether it is the model's. Linear in the history.

  - Mutations take effect at their index. Those with one index were one journal entry; they hold locks against each other,
    so their order does not matter, and any that agrees will do.
  - A read sees the state at its index, whole: ids, modes, attributes, child counts and change indexes. A change index
    betrays an operation that was applied twice even where its second effect looks like the first.
  - A mutation that changes nothing may journal its answer after it has freed its locks. So its index is only an upper bound:
    some state since the call began must give that answer.
  - A refusal carries no index: some state between what had been acknowledged before the call and what began after it must
    refuse in the same words.
  - Indexes agree with real time: what began after an answer has an index at least as high, a mutation a higher one.
  - A mutation of unknown outcome may take effect at any time after its call, once, or never: it is applied when an answer
    can be explained by it and not otherwise.
  - An inode that td.syncs has marked :synced in an answer may have a higher change index than the model's."
  (:require [td.history :as history]
            [td.model :as model]))

;; ---- comparing, with what is not known of an operation of unknown outcome

(defn- unknown? [v] (and (number? v) (neg? v)))

(defn- maybe-synced? [expected seen]
  (case (:synced seen)
    :maybe true
    :if-it-had-entries (model/had-entries? expected)
    false))

(defn- same-inode? [expected seen]
  (let [same? #(or (unknown? (get expected %)) (= (get expected %) (get seen %)))]
    (and (= (dissoc expected :id :change :children) (dissoc seen :id :change :children :synced :uncounted?))
         (or (:uncounted? seen) (= (:children expected) (:children seen)))
         (same? :id)
         (or (same? :change)
             (and (maybe-synced? expected seen) (< (:change expected) (:change seen)))))))

(defn distance
  "How many entries of an answer differ from the model's; 0: it is the model's. Over HTTP, not every answer names its inode."
  [{:keys [f]} expected seen]
  (let [expected (:ok expected)]
    (cond
      (nil? expected) 1000000
      (= :list f) (count (remove #(let [e (get expected %), s (get seen %)]
                                    (and e s (same-inode? e s)))
                                 (distinct (concat (keys expected) (keys seen)))))
      (= :stat f) (if (same-inode? expected seen) 0 1)
      :else (if (and (or (unknown? (:id expected)) (= (:id expected) (:id seen (:id expected))))
                     (= (:changed expected) (:changed seen)))
              0 1))))

(defn- mismatch
  "How far the operation's answer is from the model's in this state."
  [state operation index]
  (distance operation (second (model/step state operation index (get-in operation [:answer :id]))) (:answer operation)))

(defn- after [state operation index]
  (first (model/step state operation index (get-in operation [:answer :id]))))

;; ---- operations of unknown outcome

(defn- guess
  "The state after an operation of unknown outcome, or nil if it would be refused. Its index, and the id of what it makes,
  stay open: negative numbers."
  [state operation]
  (let [[state' answer] (model/step state operation (- (inc (:at operation))) (- (inc (:at operation))))]
    (when (:ok answer) state')))

(defn- candidates [pool operation]
  (filter #(or (nil? (:to operation)) (< (:from %) (:to operation))) (vals pool)))

(defn- explain
  "[state pool] with the fewest open operations applied that make the answer the model's, or nil. Two at a time for
  mutations; for readings as many as each bring the answer nearer."
  [state pool operation index]
  (let [apply-one (fn [[state pool] candidate]
                    (when-let [state' (guess state candidate)]
                      [state' (dissoc pool (:at candidate))]))
        fits? (fn [[state]] (zero? (mismatch state operation index)))
        open (candidates pool operation)
        singles (keep #(apply-one [state pool] %) open)]
    (or (first (filter fits? singles))
        (first (for [one singles
                     two (keep #(apply-one one %) (candidates (second one) operation))
                     :when (fits? two)]
                 two))
        (loop [[state pool :as now] [state pool], left (count pool)]
          (let [d (mismatch state operation index)]
            (cond
              (zero? d) now
              (zero? left) nil
              :else
              (when-let [better (->> (candidates pool operation)
                                     (keep #(apply-one now %))
                                     (sort-by (fn [[s]] (mismatch s operation index)))
                                     first)]
                (when (< (long (mismatch (first better) operation index)) (long d))
                  (recur better (dec left))))))))))

;; ---- the replay

(defn- anomaly [kind operation extra]
  (merge {:kind kind :operation (select-keys operation [:f :value :type :idx :node :process :at :from :to :seen :age-ms :error :answer])} extra))

(defn- expectation [state operation index]
  (let [answer (second (model/step state operation index (get-in operation [:answer :id])))]
    (if (and (= :list (:f operation)) (:ok answer))
      (let [expected (:ok answer), seen (:answer operation)]
        {:differing (into {} (for [k (distinct (concat (keys expected) (keys seen)))
                                   :when (not (and (get expected k) (get seen k)
                                                   (same-inode? (get expected k) (get seen k))))]
                               [k {:expected (get expected k) :seen (get seen k)}]))})
      {:expected answer})))

(defn- brief "An anomaly that can be read." [a]
  (cond-> a
    (= :list (get-in a [:operation :f])) (update :operation dissoc :answer)
    (:differing a) (update :differing #(into {} (take 10) %))))

(defn- apply-group
  "Applies the mutations of one journal entry in an order in which every answer is right; what has none is an anomaly."
  [{:keys [state pool] :as run} index group]
  (loop [state state, pool pool, left group, anomalies (:anomalies run)]
    (if (empty? left)
      (assoc run :state state :pool pool :anomalies anomalies)
      (if-let [fitting (first (filter #(zero? (mismatch state % index)) left))]
        (recur (after state fitting index) pool (remove #(identical? fitting %) left) anomalies)
        (let [operation (first left)]
          (if-let [[state' pool'] (explain state pool operation index)]
            (recur (after state' operation index) pool' (rest left) anomalies)
            (recur (after state operation index)
                   pool
                   (rest left)
                   (conj anomalies (anomaly :wrong-effect operation (expectation state operation index))))))))))

(defn- versions-since "The [index state] of each version, from the one that is current at this index on." [versions index]
  (subseq versions >= (or (some-> (first (rsubseq versions <= index)) key) (key (first versions)))))

(defn- check-read [{:keys [state pool versions oldest] :as run} index operation]
  (if (or (zero? (mismatch state operation index))
          (and (model/mutations (:f operation))
               (some #(zero? (mismatch (val %) operation index)) (versions-since versions (oldest operation)))))
    run
    (if-let [[state' pool'] (explain state pool operation index)]
      (assoc run :state state' :pool pool')
      (update run :anomalies conj (anomaly :wrong-answer operation (expectation state operation index))))))

(defn- observed-only? [{:keys [f answer]}]
  (or (not (model/mutations f)) (not (:changed answer))))

(defn- replay
  "Runs everything that has an index. :versions is a sorted map from index to the state at it.
  oldest: a function of an operation, the lowest index that it may have seen."
  [initial operations oldest]
  (let [acknowledged (filter #(= :ok (:type %)) operations)
        by-index (into (sorted-map) (group-by :idx acknowledged))
        open (into {} (comp (filter #(and (= :info (:type %)) (model/mutations (:f %)))) (map (juxt :at identity)))
                   operations)]
    (reduce-kv (fn [run index group]
                 (let [{reads true mutations false} (group-by (comp boolean observed-only?) group)
                       run (apply-group run index mutations)
                       run (reduce #(check-read %1 index %2) run reads)]
                   (assoc-in run [:versions index] (:state run))))
               {:state (:state initial)
                :pool open
                :oldest oldest
                :anomalies []
                :versions (sorted-map (:index initial) (:state initial))}
               by-index)))

;; ---- real time

(defn- newest-before
  "time -> the highest index acknowledged before it, as a sorted map of running maxima."
  [operations]
  (->> operations
       (filter #(= :ok (:type %)))
       (sort-by :to)
       (reduce (fn [[m best] {:keys [to idx]}]
                 (let [best (max best idx)] [(assoc m to best) best]))
               [(sorted-map) 0])
       first))

(defn- oldest-after
  "time -> the lowest index of a mutation that began at or after it."
  [operations]
  (->> operations
       (filter #(and (= :ok (:type %)) (not (observed-only? %))))
       (sort-by :from)
       reverse
       (reduce (fn [[m best] {:keys [from idx]}]
                 (let [best (min best idx)] [(assoc m from best) best]))
               [(sorted-map) Long/MAX_VALUE])
       first))

(defn- floor-value [m k below?] (some-> (first (rsubseq m (if below? < <=) k)) val))

(defn- oldest-allowed
  "The lowest index that an answer to this call may have: that of the newest answer before it began; of a :bounded read, before
  it began less its bound; of a :session read, the one that it asked for (see td.anywhere). An answer that says how old it is
  at most must keep to that too."
  [before {:keys [from seen age-ms] {:keys [level bound-ms]} :value}]
  (let [known (fn [ms-ago] (or (floor-value before (- from (* 1000000 ms-ago)) true) 0))]
    (max (case level
           :session (or seen 0)
           :bounded (known bound-ms)
           :local 0
           (known 0))
         ;; It is rounded down.
         (if age-ms (known (inc age-ms)) 0))))

(defn real-time-anomalies
  "Answers whose index is older than they may be."
  [operations]
  (let [before (newest-before operations)]
    (for [{:keys [type idx] :as operation} operations
          :when (= :ok type)
          :let [oldest (oldest-allowed before operation)
                enough? (if (observed-only? operation) (>= idx oldest) (> idx oldest))]
          :when (not enough?)]
      (anomaly :stale operation {:oldest-allowed oldest}))))

;; ---- refusals

(defn- refusal-possible? [versions pool before after {:keys [to error] :as operation}]
  (let [code (first error)
        oldest (oldest-allowed before operation)
        limit (or (some-> (first (subseq after > to)) val) Long/MAX_VALUE)
        states (map val (take-while #(< (key %) limit) (versions-since versions oldest)))
        refused? #(= code (:error (second (model/step % operation 0 0))))
        open (candidates pool operation)]
    (boolean (or (some refused? states)
                 (and (seq open)
                      (some #(some (fn [candidate] (some-> (guess % candidate) refused?)) open) states))))))

(defn- refusal-anomalies [operations versions pool]
  (let [before (newest-before operations)
        after (oldest-after operations)]
    (for [operation operations
          :when (and (= :fail (:type operation)) (model/refusals (first (:error operation))))
          :when (not (refusal-possible? versions pool before after operation))]
      (anomaly :wrong-refusal operation {}))))

(defn check
  "initial: {:index :state}, the namespace before the first operation. Gives :valid?, counts, and the first anomalies."
  [initial history]
  (let [operations (filter #(or (model/mutations (:f %)) (#{:stat :list} (:f %))) (history/operations history))
        {:keys [anomalies versions pool]} (replay initial operations (partial oldest-allowed (newest-before operations)))
        all (concat anomalies
                    (real-time-anomalies operations)
                    (refusal-anomalies operations versions pool))
        acknowledged (filter #(= :ok (:type %)) operations)]
    {:valid? (empty? all)
     :acknowledged-mutations (count (remove observed-only? acknowledged))
     :reads (count (filter observed-only? acknowledged))
     :refusals (count (filter #(and (= :fail (:type %)) (model/refusals (first (:error %)))) operations))
     :unknown (count (filter #(and (= :info (:type %)) (model/mutations (:f %))) operations))
     :unknown-without-effect (count pool)
     :repeated-answers (count (filter #(get-in % [:answer :repeated]) acknowledged))
     :anomaly-counts (frequencies (map :kind all))
     :anomalies (mapv brief (take 20 all))}))
