(ns td.workload
  "What clients do, and which checkers judge it. A workload is {:client :setup :load :final :checkers :paced? :proxy? :before}:
  generators for before, during and after the faults; :paced? if the load has a rate of its own; :proxy? and :before see td.core.
  The histories of `register` and `set` are for Jepsen's checkers too, which know no
  other operations than theirs: what is made before them is :unrecorded?."
  (:require [td.anywhere :as anywhere]
            [td.checker :as checker]
            [td.generator :as gen]
            [td.http-checker :as http-checker]
            [td.http-client :as http-client]
            [td.mounted :as mounted]
            [td.namespace-client :as nc]
            [td.pinned :as pinned]
            [td.syncs :as syncs]))

;; Longer than a failover takes on the slowest of machines, and shorter than masters accept an operation id.
(def ^:private patience-ms 240000)

(defn- unrecorded [operations] (map #(assoc % :unrecorded? true) operations))

(defn- make-registers [n]
  (unrecorded (cons {:f :mkdir :value {:path "/registers"}}
                    (map (fn [k] {:f :create :value {:path (nc/register-path k)}}) (range n)))))

;; ---- mixed: everything on a small tree, where names collide all the time, and unique files, which must all be there

(def ^:private unique-directories 8)

(defn- name-in-tree
  "A path in a tree of four directories of six names, of which some are directories with four names themselves."
  [random]
  (let [d (str "/t/d" (gen/rand-in random 4))
        e (str d "/e" (gen/rand-in random 6))]
    (if (zero? (gen/rand-in random 3)) (str e "/x" (gen/rand-in random 4)) e)))

(defn- unique-path [n] (str "/unique/d" (mod n unique-directories) "/f" n))

(def ^:private mixed-operations
  "[weight, function of random source and number to operation]."
  [[30 (fn [_ n] {:f :create :value {:path (unique-path n)}})]
   [2 (fn [random n] {:f :create :value {:path (unique-path n) :thrice-within-ms (gen/rand-in random 3000)}})]
   [12 (fn [random _] {:f :create :value {:path (name-in-tree random)}})]
   [8 (fn [random _] {:f :mkdir :value {:path (name-in-tree random)}})]
   [12 (fn [random _] {:f :rename :value {:from (name-in-tree random) :to (name-in-tree random)
                                          :overwrite? (zero? (gen/rand-in random 2))}})]
   [10 (fn [random _] {:f :delete :value {:path (name-in-tree random) :recursive? (zero? (gen/rand-in random 2))}})]
   [10 (fn [random n] {:f :setattr :value {:path (name-in-tree random) :xattrs {"n" (str n)}}})]
   [2 (fn [random n] {:f :setattr :value {:path (name-in-tree random) :mode (gen/rand-in random 512)}})]
   [10 (fn [random _] {:f :stat :value {:path (name-in-tree random)}})]
   [4 (fn [random _] {:f :list :value {:path (str "/t/d" (gen/rand-in random 4)) :recursive? (zero? (gen/rand-in random 2))}})]])

(def ^:private by-weight (vec (mapcat (fn [[weight f]] (repeat weight f)) mixed-operations)))

(defn- mixed-load [_ ctx]
  (let [random (gen/rand-at ctx)]
    ((gen/pick random by-weight) random (:n ctx))))

(defn mixed []
  {:client (nc/namespace-client {:retries? true :timeout-ms patience-ms})
   :setup (for [path (concat ["/t" "/unique"]
                             (map #(str "/t/d" %) (range 4))
                             (map #(str "/unique/d" %) (range unique-directories)))]
            {:f :mkdir :value {:path path}})
   :load mixed-load
   :final (cons {:f :list :value {:path "/" :recursive? true}}
                (map (fn [path] {:f :stat :value {:path path}})
                     (concat ["/" "/t" "/unique"] (map #(str "/unique/d" %) (range unique-directories)))))
   :checkers {:replay checker/replayed
              :operation-ids checker/answered-once
              :errors checker/errors
              :stats checker/stats}})

(defn mixed-without-listings
  "Like `mixed`, but lists only at the end. This checkout's client cannot read the listings of the older releases."
  []
  (assoc (mixed) :load (fn [test ctx]
                         (let [operation (mixed-load test ctx)]
                           (if (= :list (:f operation))
                             {:f :stat :value (select-keys (:value operation) [:path])}
                             operation)))))

;; ---- mounted: the like on a writable mount
;;
;; Every thread also writes files of its own, step by step, and then moves them to where names collide.

(def ^:private tree (str mounted/mount-point "/t"))
(def ^:private incoming (str mounted/mount-point "/in"))
(def ^:private unique (str mounted/mount-point "/unique"))
(def ^:private initial-directories (into [incoming unique] (map #(str tree "/d" %)) (range 4)))

(defn- name-on-mount
  "A path in a tree of four directories of six names, of which some are directories with four names themselves."
  [random]
  (let [e (str tree "/d" (gen/rand-in random 4) "/e" (gen/rand-in random 6))]
    (if (zero? (gen/rand-in random 3)) (str e "/x" (gen/rand-in random 4)) e)))

(def ^:private store-modes
  "Each lets the owner search a directory. Otherwise a master that is not root would lock itself out."
  [0755 0750 0740 0710 0700])

(def ^:private mounted-operations
  [[14 (fn [_ n] {:f :mkdir :value {:path (str unique "/u" n)}})]
   [2 (fn [random n] {:f :mkdir :value {:path (str unique "/u" n) :thrice-within-ms (gen/rand-in random 3000)}})]
   [12 (fn [random _] {:f :mkdir :value {:path (name-on-mount random)}})]
   [12 (fn [random _] {:f :rename :value {:from (name-on-mount random) :to (name-on-mount random)
                                          :overwrite? (zero? (gen/rand-in random 2))}})]
   [10 (fn [random _] {:f :delete :value {:path (name-on-mount random) :recursive? (zero? (gen/rand-in random 2))}})]
   [8 (fn [random _] {:f :setattr :value {:path (name-on-mount random) :mode (gen/pick random store-modes)}})]
   [8 (fn [random n] {:f :setattr :value {:path (name-on-mount random) :mtime (* 1000 (+ 1000000000 n))}})]
   [4 (fn [random n] {:f :setattr :value {:path (name-on-mount random) :xattrs {"n" (str n)}}})]
   [8 (fn [random _] {:f :stat :value {:path (name-on-mount random)}})]
   [4 (fn [random _] {:f :list :value {:path (str tree "/d" (gen/rand-in random 4)) :recursive? (zero? (gen/rand-in random 2))}})]])

(def ^:private mounted-by-weight (vec (mapcat (fn [[weight f]] (repeat weight f)) mounted-operations)))

(defn- mounted-operation [_ ctx]
  (let [random (gen/rand-at ctx)]
    ((gen/pick random mounted-by-weight) random (:n ctx))))

(defn- file-steps
  "A thread's k-th file, with other operations between its steps."
  [k]
  (let [step (fn [f] (gen/once (fn [_ ctx] (f (gen/rand-at ctx) (str incoming "/f" (first (:threads ctx)) "-" k)))))
        others (gen/limit 4 mounted-operation)]
    [(step (fn [_ path] {:f :create :value {:path path :incomplete? true}}))
     (step (fn [random path] {:f :complete :value {:path path :bytes (inc (gen/rand-in random 2000))}}))
     others
     (step (fn [random path] {:f :rename :value {:from path :to (name-on-mount random) :overwrite? true :written? true}}))
     others]))

(defn mounted []
  {:client (mounted/mounted-client {:retries? true :timeout-ms patience-ms})
   :before #(mounted/mount-as-sole-writer! % initial-directories)
   :load (gen/each-thread (mapcat file-steps (range)))
   :final (cons {:f :list :value {:path "/" :recursive? true}}
                (map (fn [path] {:f :stat :value {:path path}}) ["/" mounted/mount-point tree incoming unique]))
   :checkers {:replay (fn [test history] (->> history
                                              (syncs/allow-unknown-counts mounted/mount-point)
                                              (syncs/allow mounted/mount-point)
                                              (checker/replayed test)))
              :operation-ids checker/answered-once
              :settled checker/settled
              :store checker/store-agrees
              :errors checker/errors
              :stats checker/stats}})

;; ---- both: `mixed`, while other threads make and delete directories on a writable mount

(defn- directory-on-mount [_ ctx]
  (let [random (gen/rand-at ctx)
        contended (str tree "/e" (gen/rand-in random 6))]
    (case (gen/rand-in random 4)
      (0 1) {:f :mkdir :value {:path (str unique "/u" (:n ctx))}}
      2 {:f :mkdir :value {:path contended}}
      3 {:f :delete :value {:path contended}})))

(defn both
  "The first `mount-writers` threads make 15 calls a second on the mount, and the others 50 outside it."
  [mount-writers]
  (let [mount-writer? #(and (number? %) (< % mount-writers))]
    (-> (mixed)
        (assoc :before #(mounted/mount-as-sole-writer! % [tree unique])
               :load (gen/any (gen/on-threads mount-writer? (gen/stagger 1/15 directory-on-mount))
                              (gen/on-threads (complement mount-writer?) (gen/stagger 1/50 mixed-load)))
               :paced? true)
        (update :checkers assoc
                :replay (fn [test history] (->> history
                                                (syncs/allow-unknown-counts mounted/mount-point)
                                                (syncs/allow-anywhere mounted/mount-point)
                                                (checker/replayed test)))
                :store checker/store-agrees))))

;; ---- register: one attempt per operation, compare and set, a few keys at a time
;;
;; Few clients at one key and more reads than writes: what overlaps with everything is linearizable however wrong it is.

(def ^:private register-keys 60)
(def ^:private keys-at-a-time 5)
(def ^:private operations-per-key 200)

(defn- register-load [_ ctx]
  (let [random (gen/rand-at ctx)
        n (:n ctx)
        k (+ (* keys-at-a-time (quot n (* keys-at-a-time operations-per-key))) (mod n keys-at-a-time))]
    (when (< k register-keys)
      (case (gen/rand-in random 4)
        (0 1) {:f :read :value [k nil]}
        2 {:f :write :value [k n]}
        3 {:f :cas :value [k [(- n (* keys-at-a-time (inc (gen/rand-in random 8)))) n]]}))))

(defn register []
  {:client (nc/namespace-client {:retries? false :timeout-ms 5000})
   :setup (make-registers register-keys)
   :load register-load
   :final []
   :checkers {:registers checker/registers
              :errors checker/errors
              :stats checker/stats}})

;; ---- set: unique elements, read all at once

(defn- set-load [_ ctx]
  (if (zero? (gen/rand-in (gen/rand-at ctx) 20))
    {:f :read}
    {:f :add :value (:n ctx)}))

(defn set-workload []
  {:client (nc/namespace-client {:retries? false :timeout-ms 5000 :final-timeout-ms patience-ms})
   :setup (unrecorded [{:f :mkdir :value {:path "/set"}}])
   :load set-load
   :final [{:f :read}]
   :checkers {:set checker/set-full
              :errors checker/errors
              :stats checker/stats}})

;; ---- pinned: writers go to whoever leads, readers to the master that is paused

(defn pinned
  "The first `writers` threads each own one register and count it up; the others read them all, one attempt at a time, from
  the master that was last paused."
  [writers]
  (let [writer? #(and (number? %) (< % writers))]
    {:client (pinned/client)
     :setup (make-registers writers)
     :load (gen/any
            (gen/on-threads writer?
                            (gen/stagger 0.005 (fn [_ ctx] {:f :write :value [:own (:n ctx)]})))
            (gen/on-threads (complement writer?)
                            (gen/stagger 0.004 (fn [_ ctx]
                                                 {:f :read :pinned? true
                                                  :value [(gen/rand-in (gen/rand-at ctx) writers) nil]}))))
     :paced? true
     :final []
     :checkers {:counters checker/counters
                :errors checker/errors
                :stats checker/stats}}))

;; ---- anywhere: changes by whoever leads, each read at a random master
;;
;; Readers have threads of their own: writers wait for the next leader, and reads must go on meanwhile. Most reads are given up
;; soon, or all readers would wait for the master that is away; some wait until it is back.

(def ^:private operations-per-round 5000)
(def ^:private rounds 12)

(defn- some-register
  "One of five, and of others in each round, since td.wgl takes long for long histories."
  [random n]
  (nc/register-path (+ (* keys-at-a-time (min (dec rounds) (quot n operations-per-round)))
                       (gen/rand-in random keys-at-a-time))))

(defn- change [_ ctx]
  (let [random (gen/rand-at ctx)
        n (:n ctx)]
    (if (zero? (gen/rand-in random 3))
      {:f :setattr :value {:path (some-register random n) :xattrs {"v" (str n)}}}
      (mixed-load _ ctx))))

(defn- level
  "Two of three reads are linearizable."
  [random]
  (case (gen/rand-in random 6)
    0 {:level :session}
    1 {:level :bounded :bound-ms (inc (gen/rand-in random 1000))}
    {:level :linearizable}))

(defn- read-anywhere [_ ctx]
  (let [random (gen/rand-at ctx)
        n (:n ctx)
        [f what] (case (gen/rand-in random 10)
                   (0 1 2 3) [:stat {:path (some-register random n)}]
                   (4 5 6) [:stat {:path (name-in-tree random)}]
                   (7 8) [:list {:path (str "/t/d" (gen/rand-in random 4))}]
                   9 [:list {:path "/t" :recursive? true}])]
    {:f f
     :value (merge what
                   (level random)
                   {:master (gen/rand-in random 3) :timeout-ms (if (zero? (gen/rand-in random 8)) 3000 400)})}))

(defn anywhere
  "The first `writers` threads change things, the others read."
  [writers]
  (let [writer? #(and (number? %) (< % writers))
        {:keys [client setup final checkers]} (mixed)]
    {:client (anywhere/client client)
     :setup (concat setup
                    [{:f :mkdir :value {:path "/registers"}}]
                    (for [k (range (* keys-at-a-time rounds))] {:f :create :value {:path (nc/register-path k)}}))
     :load (gen/any (gen/on-threads writer? (gen/stagger 0.004 change))
                    (gen/on-threads (complement writer?) (gen/stagger 0.002 read-anywhere)))
     :paced? true
     :final final
     :checkers (assoc checkers :registers checker/attributes :spread checker/spread)}))

;; ---- http: contended names over the HTTP API, with short timeouts and retries at random masters
;;
;; Each operation stays in one tree, so td.wgl searches the trees separately, each with few concurrent operations.

(def ^:private http-trees (mapv #(str "/t" %) (range 4)))
(def ^:private http-names ["/a" "/b" "/c" "/a/x" "/b/x"])

(def ^:private min-http-operations 100)

(defn- http-load [_ ctx]
  (let [random (gen/rand-at ctx)
        tree (gen/pick random http-trees)
        path (str tree (gen/pick random http-names))
        flag? (zero? (gen/rand-in random 2))]
    (case (gen/rand-in random 12)
      (0 1 2) {:f :mkdir :value {:path path :parents? flag?}}
      (3 4) {:f :delete :value {:path path :recursive? flag?}}
      (5 6) {:f :rename :value {:from path :to (str tree (gen/pick random http-names)) :overwrite? flag?}}
      7 {:f :setattr :value {:path path :xattrs {"n" (str (:n ctx))}}}
      (8 9) {:f :stat :value {:path path}}
      (10 11) {:f :list :value {:path tree :recursive? flag?}})))

(defn http []
  {:client (http-client/client patience-ms)
   :proxy? true
   :setup (for [tree http-trees] {:f :mkdir :value {:path tree}})
   :load http-load
   :final (for [tree http-trees] {:f :list :value {:path tree :recursive? true}})
   :checkers {:linearizable http-checker/linearizable
              :attempts http-checker/attempts-agree
              :completed (http-checker/enough-completed min-http-operations)
              :errors checker/errors
              :stats checker/stats}})

(defn named [workload]
  (case workload
    "mixed" (mixed)
    "register" (register)
    "set" (set-workload)
    "http" (http)
    "pinned" (pinned 4)
    "anywhere" (anywhere 12)))

;; ---- the course of a test

(defn course
  "Setup by one thread after the other, then load at about this rate (per second) until the faults have ended with
  :stop-load, then the final reads, which are marked :final?."
  [{:keys [setup load final paced?]} rate faults]
  (gen/phases
   (gen/on-threads #{0} setup)
   (gen/any (gen/nemesis faults)
            (gen/until-stopped (gen/clients (if (and rate (not paced?)) (gen/stagger (/ 1.0 rate) load) load))))
   (gen/on-threads #{0} (gen/until-unanswered (map #(assoc % :final? true) final)))))

(defn checker
  "The checker for a `course` of this workload, with these further checkers by name."
  [{:keys [checkers final]} others]
  (checker/compose (merge checkers others {:final-reads (checker/final-reads (count final))})))
