(ns td.checker-test
  "Checkers against a cluster in memory that behaves, and one that lies in one way at a time: the checker that is there for
  that lie must say so."
  (:require [clojure.test :refer [deftest is testing]]
            [td.checker :as checker]
            [td.client :as client]
            [td.fake :as fake]
            [td.generator :as gen]
            [td.interpreter :as interpreter]
            [td.workload :as workload]))

(defn- results-with
  "Of a workload of n operations by this client."
  [client workload n]
  (let [chosen (update (workload/named workload) :load #(gen/limit n %))
        test {:client client
              ;; More than the writers that "anywhere" has.
              :concurrency 24
              :seed 11
              :initial (fake/initial)
              :generator (workload/course chosen nil [])}]
    ((workload/checker chosen {}) test (interpreter/run! test))))

(defn- results
  "The same on a fake cluster with these switches."
  [workload n & switches]
  (results-with (fake/->FakeClient (apply fake/cluster switches)) workload n))

(defn- failing-at-the-end
  "A client whose cluster loses a directory (nil: none) after the load. Its final reads fail with these codes (nil: answered)."
  [lost codes]
  (let [inner (fake/->FakeClient (fake/cluster))
        final-reads (atom -1)]
    (reify client/Client
      (open! [this _ _] this)
      (invoke! [_ test {:keys [final?] :as operation}]
        (when (and final? lost)
          (client/invoke! inner test {:f :delete :value {:path lost :recursive? true}})
          (client/invoke! inner test {:f :mkdir :value {:path lost}}))
        (if-let [code (and final? (get codes (swap! final-reads inc)))]
          (assoc operation :type :fail :error [code "no answer"])
          (client/invoke! inner test operation)))
      (close! [_ _]))))

(deftest a-run-without-all-its-final-reads-is-unknown
  (doseq [[workload lost codes valid?] [["mixed" nil [] true]
                                        ["mixed" "/unique" [] false]
                                        ["mixed" "/unique" [:UNAVAILABLE] :unknown]
                                        ["mixed" nil [nil nil :DEADLINE_EXCEEDED] :unknown]
                                        ["mixed" nil [:BUSY] :unknown]
                                        ["set" nil [] true]
                                        ["set" "/set" [] false]
                                        ["set" "/set" [:UNAVAILABLE] :unknown]]
          :let [all (results-with (failing-at-the-end lost codes) workload 500)]]
    (testing (pr-str workload lost codes)
      (is (= valid? (:valid? all)))
      (when (= "set" workload)
        (is (= valid? (get-in all [:set :valid?])))))))

(deftest a-good-cluster-is-green
  (doseq [workload ["mixed" "register" "set" "anywhere"]]
    (testing workload
      ;; The cluster in memory is one master, which always leads.
      (let [all (dissoc (results workload 1500) :valid? :stats :spread)]
        (is (every? true? (map :valid? (vals all))) (pr-str all))))))

(deftest the-right-checker-turns-red
  (doseq [[workload switch checker] [["mixed" :stale-read :replay]
                                     ["mixed" :hidden-stale :replay]
                                     ["mixed" :lost-write :replay]
                                     ["mixed" :double-apply :replay]
                                     ["mixed" :wrong-refusal :replay]
                                     ["mixed" :failed-but-did :replay]
                                     ["register" :stale-read :registers]
                                     ["register" :hidden-stale :registers]
                                     ["register" :lost-write :registers]
                                     ["anywhere" :stale-read :replay]
                                     ["anywhere" :hidden-stale :registers]
                                     ["set" :stale-read :set]
                                     ["set" :lost-write :set]
                                     ["set" :failed-but-did :set]]]
    (testing (str workload " with " switch)
      (is (false? (get-in (results workload 1500 switch) [checker :valid?]))))))

(deftest a-register-that-lies-about-indexes-is-caught-by-its-values
  (let [{:keys [registers]} (results "register" 1500 :hidden-stale)]
    (is (zero? (:stale-by-index registers)))
    (is (seq (:wrong registers)))))

(defn- event [process type f value time & {:as more}]
  (merge {:process process :type type :f f :value value :time time} more))

(defn- history [& parts] (vec (map-indexed (fn [i e] (assoc e :index i)) (apply concat parts))))

(deftest a-call-that-changes-nothing-must-match-a-state-since-it-began
  (let [call (fn [process f value from to idx answer]
               [(event process :invoke f value from) (event process :ok f value to :idx idx :answer answer)])
        create (call 0 :create {:path "/f"} 10 20 2 {:id 2 :changed true})
        delete #(call 0 :delete {:path "/f"} 40 50 % {:id 2 :changed true})
        rename #(call 1 :rename {:from "/f" :to "/f"} % 70 4 {:id 2 :changed false})
        stat (call 1 :stat {:path "/f"} 30 70 4 {:id 2 :kind :file :mode 0644 :xattrs {} :change 2})
        valid? #(:valid? (checker/replayed {:initial (fake/initial)} (history (sort-by :time (apply concat create %&)))))]
    (is (true? (valid? (rename 30) (delete 4))) "its answer shares an entry with the delete")
    (is (true? (valid? (rename 30) (delete 3))) "its answer follows the delete")
    (is (false? (valid? (rename 60) (delete 3))) "it began after the delete was acknowledged")
    (is (true? (valid? stat (delete 5))))
    (is (false? (valid? stat (delete 3))) "a read must still match the state at its index")))

(deftest a-sync-can-only-update-a-directory-that-has-had-entries
  (let [call (fn [f value time idx answer] [(event 0 :invoke f value time) (event 0 :ok f value (+ time 5) :idx idx :answer answer)])
        make (fn [f path id] (call f {:path path} (* 6 id) id {:id id :changed true}))
        setup (concat (make :mkdir "/data" 2) (make :mkdir "/data/d" 3) (make :mkdir "/data/d/x" 4) (make :mkdir "/data/empty" 5)
                      (make :create "/data/f" 6) (make :mkdir "/database" 7) (make :mkdir "/database/x" 8))
        change (fn [f value id] (call f value 100 20 {:id id :changed true}))
        stat (fn [path id change children & {:as more}]
               (call :stat {:path path} 200 30 (merge {:id id :kind :dir :mode 0755 :xattrs {} :children children :change change} more)))
        file #(call :stat {:path "/data/f"} 200 30 {:id 6 :kind :file :mode 0644 :xattrs {} :change %})
        valid? #(:valid? ((get-in (workload/mounted) [:checkers :replay]) {:initial (fake/initial)} (apply history setup %&)))]
    (is (true? (valid? (stat "/data/d" 3 4 1) (stat "/data/empty" 5 5 0) (stat "/database" 7 8 1) (file 6))))
    (is (true? (valid? (stat "/data/d" 3 4 -1) (stat "/data/empty" 5 5 nil))) "never listed")
    (is (false? (valid? (stat "/database" 7 8 -1))) "no count outside the mount")
    (is (false? (valid? (stat "/data/d" 3 4 2))) "a wrong count")
    (is (true? (valid? (stat "/data/d" 3 21 1))))
    (is (true? (valid? (change :rename {:from "/data/d" :to "/data/e"} 3) (stat "/data/e" 3 22 1))) "renamed")
    (is (true? (valid? (change :delete {:path "/data/d/x"} 4) (stat "/data/d" 3 22 0))) "emptied")
    (is (false? (valid? (stat "/data/empty" 5 21 0))) "no entry")
    (is (true? (valid? (change :setattr {:path "/data/empty" :mtime 5000} 5) (stat "/data/empty" 5 20 0))))
    (is (false? (valid? (change :setattr {:path "/data/empty" :mtime 5000} 5) (stat "/data/empty" 5 22 0))) "applied twice")
    (is (false? (valid? (change :delete {:path "/data/d/x"} 4) (stat "/data/d" 3 19 0))) "before its last change")
    (is (false? (valid? (stat "/data/d" 3 31 1))) "after the read")
    (is (false? (valid? (stat "/database" 7 21 1))) "outside the mount")
    (is (false? (valid? (stat "/data/d" 3 21 1 :mode 0700))) "another field")
    (is (false? (valid? (file 21))) "a file")))

(deftest a-change-of-unknown-outcome-may-have-happened-or-not
  (let [create {:path "/a"}
        unknown [(event 0 :invoke :create create 10) (event 0 :info :create create 20)]
        stat-finds [(event 1 :invoke :stat create 30)
                    (event 1 :ok :stat create 40 :idx 3
                           :answer {:id 2 :kind :file :mode 0644 :xattrs {} :change 2})]
        stat-misses [(event 1 :invoke :stat create 50)
                     (event 1 :fail :stat create 60 :error [:NOT_FOUND ""])]
        verdict #(:valid? (checker/replayed {:initial (fake/initial)} (apply history %&)))]
    (is (true? (verdict unknown)))
    (is (true? (verdict unknown stat-finds)))
    (is (true? (verdict unknown stat-misses)))
    (is (false? (verdict stat-finds)) "nobody made it")
    (is (false? (verdict unknown stat-finds stat-misses)) "seen, then gone")))

(deftest counters-judge-by-value-and-by-index
  (let [write [(event 0 :invoke :write [:own 5] 10) (event 0 :ok :write [0 5] 20 :idx 7)]
        read (fn [v idx] [(event 4 :invoke :read [0 nil] 30) (event 4 :ok :read [0 v] 40 :idx idx)])
        check #(checker/counters {:concurrency 20} (history write %))]
    (is (true? (:valid? (check (read 5 7)))))
    (is (= 1 (:stale-by-value (check (read nil 7)))))
    (is (= 1 (:stale-by-index (check (read 5 6)))))
    (is (= 1 (:from-the-future (check (read 6 7)))))))

(deftest a-read-may-be-as-old-as-its-level-says
  (let [ms 1000000
        make (fn [path time idx] [(event 0 :invoke :create {:path path} (* ms (- time 5)))
                                  (event 0 :ok :create {:path path} (* ms time) :idx idx :answer {:id idx :changed true})])
        root (fn [change children] {:id 1 :kind :dir :mode 0755 :xattrs {} :change change :children children})
        ;; Asked at 100 ms; /a was there at 20, /b at 80.
        read (fn [level idx & {:as more}]
               [(event 1 :invoke :stat (merge {:path "/"} level) (* ms 100))
                (merge (event 1 :ok :stat {} (* ms 110) :idx idx :answer (root idx (dec idx))) more)])
        verdict #(checker/replayed {:initial (fake/initial)} (history (make "/a" 20 2) (make "/b" 80 3) %))
        valid? (comp :valid? verdict)]
    (is (true? (valid? (read {:level :linearizable} 3))))
    (is (= {:stale 1} (:anomaly-counts (verdict (read {:level :linearizable} 2)))))
    (is (true? (valid? (read {:level :bounded :bound-ms 50} 2))))
    (is (false? (valid? (read {:level :bounded :bound-ms 10} 2))))
    (is (true? (valid? (read {:level :session} 2 :seen 2))))
    (is (false? (valid? (read {:level :session} 2 :seen 3))))
    (is (true? (valid? (read {:level :local} 2))))
    (is (true? (valid? (read {:level :local} 2 :age-ms 30))))
    (is (false? (valid? (read {:level :local} 2 :age-ms 5))) "older than it says of itself")))

(deftest reads-of-one-master-say-nothing-of-the-others
  (let [read (fn [master level term] [(event 1 :invoke :stat {:master master :level level} 1)
                                      (event 1 :ok :stat {} 2 :node (str "m" master) :term term)])
        verdict #(:valid? (checker/spread {} (apply history %&)))
        all [(read 0 :linearizable 1) (read 0 :session 1) (read 1 :linearizable 2) (read 1 :session 2)]]
    (is (true? (apply verdict all)))
    (is (= :unknown (apply verdict (butlast all))) "no such read there")
    (is (= :unknown (verdict (read 0 :linearizable 1) (read 1 :linearizable 1))) "no other leader")))

(deftest an-operation-id-has-one-answer
  (let [sent (fn [& answers] (history [(event 0 :invoke :create {:path "/a"} 1)
                                       (event 0 :ok :create {:path "/a"} 2 :answers (mapv #(hash-map :answer %) answers))]))
        one {:id 5 :idx 9 :term 1 :repeated false}
        valid? #(:valid? (checker/answered-once {} (apply sent %&)))]
    (is (true? (:valid? (checker/answered-once {} (history [(event 0 :invoke :create {:path "/a"} 1)
                                                            (event 0 :ok :create {:path "/a"} 2 :answers [{:answer one} nil])]))))
        "no answer is no wrong answer")
    (is (true? (valid? one (assoc one :repeated true))))
    (is (false? (valid? one one)) "not marked as repeated")
    (is (false? (valid? one (assoc one :repeated true :id 6))) "made twice")))

(deftest gaps-without-writes
  (let [ack (fn [time] [(event 0 :invoke :create {} (- time 1)) (event 0 :ok :create {} time :answer {:changed true})])
        kill (fn [time] [(event :nemesis :invoke :kill-leader nil time) (event :nemesis :info :kill-leader {} (+ time 5))])
        ms 1000000
        events (history (ack (* 10 ms)) (kill (* 11 ms)) (ack (* 510 ms)) (ack (* 520 ms)) (kill (* 521 ms)) (ack (* 600 ms)))
        check #((checker/write-gaps #{:kill-leader}) {} %)]
    (is (= [500 80] (:all-ms (check events))))
    (is (= [500] (:all-ms ((checker/write-gaps #{:kill-leader} #{:restart})
                           {}
                           (history (ack (* 10 ms)) (kill (* 11 ms)) (ack (* 510 ms))
                                    (map #(assoc % :f :restart) (kill (* 511 ms))) (ack (* 2000 ms)))))))
    (is (= {:valid? true :all-ms [60000 60000]}
           (select-keys (check (history (ack (* 10 ms)) (kill (* 11 ms)) (kill (* 12 ms)) (ack (* 60010 ms)))) [:valid? :all-ms]))
        "a slow host is valid")
    (is (false? (:valid? (check (history (ack (* 10 ms)) (kill (* 11 ms)))))) "writes never resumed")))

(deftest a-kill-behind-a-change-of-the-store-shows-only-with-a-retry-over-it
  (let [kill (fn [point] [(event :nemesis :invoke :kill-at point 10)
                          (event :nemesis :info :kill-at point 20 :value {:at (keyword point)})])
        retried (fn [from to] [(event 0 :invoke :mkdir {} from) (event 0 :ok :mkdir {} to :answer {:repeated true})])
        thrice (fn [& answers] [(event 0 :invoke :mkdir {} 5)
                                (event 0 :ok :mkdir {} 30 :answer {:id 7} :answers (map #(some->> % (hash-map :answer)) answers))])
        again {:id 7 :repeated true}
        verdict #(:valid? (checker/settled {} (apply history %&)))]
    (is (true? (verdict (kill "store-change-done") (retried 5 30))))
    (is (true? (verdict (kill "store-change-done") (thrice again nil again))) "sent three times, its effect was there before")
    (is (= :unknown (verdict (kill "store-change-done") (thrice {:id 7} again again))) "its first answer is its effect")
    (is (= :unknown (verdict (kill "store-change-done") (retried 21 30))) "not under way when the leader died")
    (is (= :unknown (verdict (kill "store-change-done"))))
    (is (= :unknown (verdict (kill "intent-opened"))) "the store was not asked")))

(deftest namespace-and-store-agree-or-not
  (let [same {:entries 3 :only-in-store [] :only-in-namespace [] :differing []}
        good {:before same :after same :unchanged? true
              :loads [{:created 0 :updated 2} {:created 0 :updated 0}] :updated-directories 2 :updated-others []}
        verdict #(:valid? (checker/store-agrees {:mounted %} []))]
    (is (true? (verdict good)))
    (is (= :unknown (verdict nil)))
    (doseq [bad [(assoc-in good [:before :only-in-store] ["/data/x"])
                 (assoc-in good [:after :differing] [["/data/x" {}]])
                 (assoc-in good [:before :only-in-namespace] ["/data/x"])
                 (assoc-in good [:loads 0 :updated] 3)
                 (assoc-in good [:loads 0 :updated] 1)
                 (assoc-in good [:loads 0 :created] 1)
                 (assoc-in good [:loads 1 :updated] 1)
                 (assoc good :updated-others ["/data/f"])
                 (assoc good :unchanged? false)
                 (assoc-in good [:before :entries] 0)]]
      (is (false? (verdict bad)) (pr-str bad)))))
