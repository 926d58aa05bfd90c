(ns td.store-checker
  "Judges reads at sync interval 0 by the history of the store, which one writer changes without Cadastre.

  A tree is a map from path to state: :dir, or the size of a file. The state of an absent path is nil. Each change is one
  atomic system call, which takes effect between its invocation and its completion:

    :put     {:path :tree}   renames a prepared file or directory to the path
    :remove  {:path}         deletes a file or an empty directory
    :move    {:path :to}     renames the path; without :to, out of the store

  A listing is not atomic in the store, so each path of a response is judged separately."
  (:require [clojure.string :as str]
            [td.history :as history]))

(def changes #{:put :remove :move})

(defn parent [path] (subs path 0 (str/last-index-of path "/")))

(defn- within? [path root] (or (= path root) (str/starts-with? path (str root "/"))))

(defn subtree [tree root] (into (sorted-map) (filter #(within? (key %) root)) tree))

(defn changed
  "The tree after this change."
  [tree {{:keys [path to] added :tree} :value}]
  (let [old (subtree tree path)]
    (merge (apply dissoc tree (keys old))
           added
           (when to (update-keys old #(str to (subs % (count path))))))))

(def ^:private always-absent [{:state nil :from Long/MIN_VALUE}])

(defn- versions
  "{path [{:state :from :to}]}: the successive states of each path, and the widest interval in which each may have held.
  The last state has no :to."
  [initial writes]
  (loop [[{:keys [from to] :as write} & more] writes
         tree initial
         found (update-vals initial #(assoc-in always-absent [0 :state] %))]
    (if-not write
      found
      (let [after (changed tree write)
            append (fn [known path]
                     (let [known (or known always-absent)]
                       (conj (assoc-in known [(dec (count known)) :to] to) {:state (after path) :from from})))]
        (recur more
               after
               (reduce #(update %1 %2 append %2)
                       found
                       (remove #(= (tree %) (after %)) (keys (merge tree after)))))))))

(defn- answered? [{:keys [f type error]}]
  (and (#{:stat :list} f)
       (or (= :ok type) (#{:NOT_FOUND :NOT_A_DIRECTORY} (first error)))))

(defn- state [{:keys [kind size]}] (if (= :dir kind) :dir (or size 0)))

(defn- claims
  "{path state}: what a response says. A listing also says that each of these paths that it omits is absent."
  [paths {:keys [f type answer] {:keys [path recursive?]} :value}]
  (let [itself (get answer (if recursive? path (subs path (inc (count (parent path))))))]
    (cond
      (not= :ok type) {path nil}
      (= :stat f) {path (state answer)}
      ;; The listing of a file is that file. No directory has an entry of its own name.
      itself {path (state itself)}
      :else (merge (zipmap (filter #(if recursive? (within? % path) (= path (parent %))) paths) (repeat nil))
                   {path :dir}
                   (update-vals (if recursive? answer (update-keys answer #(str path "/" %))) state)))))

(defn- overlapping
  "The positions of the versions that may have held during the read."
  [known {:keys [from to]}]
  (let [ended? #(some-> (:to (known %)) (< from))
        start (loop [low 0, high (dec (count known))]
                (let [middle (quot (+ low high) 2)]
                  (cond (= low high) low
                        (ended? middle) (recur (inc middle) high)
                        :else (recur low middle))))]
    (take-while #(<= (:from (known %)) to) (range start (count known)))))

(defn- anomalies
  "The wrong claims about one path. In order of completion, each read gets the oldest version that explains it and that is not
  older than the version of any read that preceded it. The oldest version constrains later reads least."
  [path known reads]
  (loop [[{:keys [from to claimed] :as read} & more] (sort-by :to reads)
         newest-by-time (sorted-map Long/MIN_VALUE 0)
         found []]
    (if-not read
      found
      (let [possible (overlapping known read)
            matching (filter #(= claimed (:state (known %))) possible)
            oldest-allowed (val (first (rsubseq newest-by-time < from)))]
        (if-let [version (first (filter #(<= oldest-allowed %) matching))]
          (recur more (assoc newest-by-time to (max version (val (first (rseq newest-by-time))))) found)
          (recur more newest-by-time
                 (conj found (assoc (select-keys read [:at :f :value :node :from :to :claimed])
                                    :anomaly (if (empty? matching) :stale :went-back)
                                    :path path
                                    :store (mapv known possible)))))))))

(defn- kind [{:keys [f value]}] (if (:recursive? value) :recursive-list f))

(defn fresh
  "Each entry or absence in a response was true in the store at some time during the read, and no read shows an older state
  than a read that preceded it. The store begins as the tree `initial`. The result is :unknown with fewer than `minimum`
  changes, or fewer than `minimum` answers to any of stat, list and recursive list."
  [initial minimum]
  (fn [_ history]
    (let [operations (history/operations history)
          writes (filter (comp changes :f) operations)
          reads (filter answered? operations)
          known (versions initial writes)
          by-path (group-by :path (for [read reads, [path claimed] (claims (keys known) read)]
                                    (assoc read :path path :claimed claimed)))
          wrong (sort-by :at (mapcat (fn [[path reads]] (anomalies path (known path always-absent) reads)) by-path))
          found (frequencies (map kind (filter #(= :ok (:type %)) reads)))]
      {:valid? (cond (not-every? #(= :ok (:type %)) writes) :unknown
                     (seq wrong) false
                     (some #(< % minimum) (cons (count writes) (map #(found % 0) [:stat :list :recursive-list]))) :unknown
                     :else true)
       :changes (count writes)
       :reads (count reads)
       :found found
       :stale-reads (count (distinct (map :at wrong)))
       :anomaly-counts (frequencies (map :anomaly wrong))
       :anomalies (vec (take 20 wrong))})))

(defn available
  "No read fails with STORE_UNAVAILABLE. The store is healthy, and neither a concurrent change nor a failover is its failure."
  [_ history]
  (let [failed (filter #(= :STORE_UNAVAILABLE (first (:error %))) (history/operations history))]
    {:valid? (empty? failed) :count (count failed) :failed (vec (take 20 failed))}))
