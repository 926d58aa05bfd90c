(ns td.partial-test
  (:require [clojure.java.io :as io]
            [clojure.test :refer [deftest is]]
            [td.cli :as cli]
            [td.disk :as disk]
            [td.partial-checker :as verdict]
            [td.partial-failures :as partial-failures]
            [td.partial-faults :as partial-faults]))

(defn- event [seconds process type more] (merge {:time (long (* 1e9 seconds)) :process process :type type} more))

(defn- call [path seconds type result]
  (let [operation {:f :mkdir :value {:path path}}]
    [(event (- seconds 0.01) path :invoke operation) (event seconds path type (merge operation result))]))

(defn- writes "Ten acknowledged writes a second." [path from to]
  (mapcat #(call path % :ok {:answer {:changed true}}) (range from to 1/10)))

(def ^:private m1 {:leader "m1" :term 1})

(defn- history
  "An episode whose fault lasts from second 10 to second 100, and heals until second 110."
  [fault target healed & calls]
  (->> (for [[seconds f more] [[10 :break {:value {:fault fault :target target}}] [10.001 :break] [10.002 :endure] [99.999 :endure]
                               [100 :heal] [110 :heal (merge {:value {:seen [m1]}} healed)]]]
         (event seconds :nemesis :info (assoc more :f f)))
       (concat (apply concat calls))
       (sort-by :time)
       (map-indexed #(assoc %2 :index %1))))

(defn- judged [& arguments] (verdict/verdicts {} (apply history arguments)))

(defn- problems [& arguments]
  (let [{:keys [valid? episodes]} (apply judged arguments)]
    (is (= valid? (empty? (:problems (first episodes)))))
    (:problems (first episodes))))

(deftest writes-must-resume-within-the-limit-of-the-fault
  (let [resuming (fn [fault at] (problems fault :leader nil (writes "/a" 0 12) (writes "/a" at 110)))]
    (is (= [] (resuming :frozen-volume 31)))
    (is (= ["paused for over 20 s"] (resuming :frozen-volume 33)))
    (is (= [] (resuming :slow-disk 69)))
    (is (= ["paused for over 60 s"] (resuming :slow-disk 73)))))

(deftest an-operation-from-before-the-fault-does-not-end-a-pause
  (let [[begun ended] (call "/b" 25 :ok {:answer {:changed true}})
        early [(assoc begun :time 9000000000) ended]]
    (is (= ["paused for over 20 s"] (problems :frozen-volume :leader nil (writes "/a" 0 12) early (writes "/a" 40 110))))))

(deftest writes-that-resume-only-after-the-repair-do-not-count
  (is (= ["writes did not resume"] (problems :frozen-logs :follower nil (writes "/a" 0 95) (writes "/a" 101 110)))))

(deftest reads-and-refusals-do-not-end-a-pause
  (is (= ["writes did not resume"]
         (problems :full-disk :leader nil
                   (mapcat #(call "/a" % :fail {:error [:BUSY]}) (range 110))
                   (mapcat #(call "/b" % :ok {:answer {:changed false}}) (range 110))))))

(deftest bursts-between-the-stalls-of-a-slow-disk-do-not-count
  (is (= ["writes did not resume"] (problems :slow-disk :leader nil (mapcat #(writes "/a" % (+ % 1/2)) (range 0 110 3))))))

(deftest a-store-fault-is-judged-by-writes-on-the-mount
  (is (= ["writes did not resume"] (problems :missing-store :leader nil (writes "/a" 0 110) (writes "/data/a" 0 10))))
  (is (= [] (problems :missing-store :leader nil (writes "/data/a" 50 110)))))

(deftest a-fault-on-all-masters-may-stop-writes-but-move-the-leader-only-once
  (let [seeing (fn [fault & seen] (problems fault :all {:value {:seen (cons m1 seen)}}))
        flapping ["more than one change of leader"]
        m2 {:leader "m2" :term 2}
        m3 {:leader "m3" :term 3}]
    (is (= [] (seeing :frozen-volume m2)))
    (is (= [] (seeing :frozen-volume m2 m1 m2)) "a deposed leader may not know it yet")
    (is (= flapping (seeing :frozen-volume m2 (assoc m1 :term 3))))
    (is (= flapping (seeing :blocked-ports :silence (assoc m1 :term 3))) "unseen terms count")
    (is (= [] (seeing :io-errors {:ended "m1"} m2 {:ended "m2"} :silence m3)))
    (is (= flapping (seeing :full-disk {:ended "m3"} m2 m3)) "only the leader's halt excuses a change")
    (is (= flapping (seeing :hung-applier {:ended "m1"} m2 {:ended "m2"} m3)) "this fault is no reason to halt")))

(deftest the-cluster-must-recover
  (is (= ["no recovery: m2 is not ready"] (problems :clock-ahead :all {:value {:seen [m1] :unrecovered "m2 is not ready"}}))))

(deftest a-fault-that-did-not-happen-proves-nothing
  (is (= :unknown (:valid? (judged :full-disk :leader {:error [:failed "no space"]} (writes "/a" 0 110)))))
  (is (= :unknown (:valid? (verdict/verdicts {} (writes "/a" 0 110))))))

(deftest a-call-may-report-only-the-fault-that-it-overlaps
  (let [allowed? (fn [fault path seconds code]
                   (:valid? (verdict/errors {} (history fault :leader nil (call path seconds :fail {:error [code]})))))]
    (is (allowed? :refusing-store "/data/a" 50 :STORE_REFUSED))
    (is (not (allowed? :refusing-store "/data/a" 111 :STORE_REFUSED)))
    (is (not (allowed? :refusing-store "/a" 50 :STORE_REFUSED)))
    (is (not (allowed? :slow-disk "/data/a" 50 :STORE_REFUSED)))
    (is (not (allowed? :clock-ahead "/a" 50 :OPERATION_ID_EXPIRED)))))

(deftest options-select-the-episodes
  (is (= 45 (count (partial-failures/plan {:masters 3}))))
  (is (= [[:blocked-http :all]] (partial-failures/plan {:masters 1 :faults "blocked-http"})))
  (doseq [wrong [["--faults" "x"] ["--targets" "leader,"] ["--masters" "2"] ["--release-masters" "1"] ["--patience" "0"]]]
    (is (:error (cli/parse (into ["proof" "partial-failures"] wrong))) (str wrong))))

(deftest a-pair-must-let-writes-resume-wherever-a-majority-is-left
  (let [pair [:frozen-volume :missing-store]]
    (is (= ["writes did not resume"] (problems pair :pair nil (writes "/a" 0 110))) "the flags of both faults apply")
    (is (= [] (problems pair :pair nil (writes "/data/a" 50 110)))))
  (is (partial-faults/leaves-majority? [:frozen-volume :cut-from-leader] 3))
  (is (partial-faults/leaves-majority? [:frozen-volume :io-errors] 5))
  (is (not (partial-faults/leaves-majority? [:frozen-volume :io-errors] 3))))

(deftest the-seed-selects-the-pairs
  (let [plan #(partial-failures/plan {:masters 3 :pairs 20 :seed %})]
    (is (= 20 (count (set (plan 1)))))
    (is (= (plan 1) (plan 1)))
    (is (not= (plan 1) (plan 2))))
  (is (:error (cli/parse ["proof" "partial-failures" "--pairs" "2" "--masters" "1"]))))

(deftest only-a-volume-of-the-run-can-be-damaged
  (let [dir (io/file "target" "no-such-volume")]
    (doseq [damage! [disk/freeze! disk/fill! #(disk/cut-off! [%]) #(disk/corrupt! % (io/file % "file"))]]
      (is (thrown-with-msg? IllegalArgumentException #"not a volume of this run" (damage! dir))))))
