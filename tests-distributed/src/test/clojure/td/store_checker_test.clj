(ns td.store-checker-test
  (:require [clojure.java.io :as io]
            [clojure.string :as str]
            [clojure.test :refer [are deftest is]]
            [td.mounted :as mounted]
            [td.outside-writer :as outside-writer]
            [td.shell :refer [sh!]]
            [td.store-checker :as store-checker])
  (:import (java.io File)))

(defn- history
  "The history of these [from to completion], each by its own process."
  [operations]
  (->> operations
       (map-indexed (fn [process [from to completion]]
                      [(assoc (select-keys completion [:f :value]) :type :invoke :time from :process process)
                       (merge {:type :ok :time to :process process} completion)]))
       (apply concat)
       (sort-by :time)
       (map-indexed #(assoc %2 :index %1))))

(def ^:private initial {"/m" :dir "/m/d" :dir "/m/d/f" 1})

(defn- status [state] (if (= :dir state) {:kind :dir} {:kind :file :size state}))

(defn- put [path state] {:f :put :value {:path path :tree {path state}}})
(defn- move [path to] {:f :move :value {:path path :to to}})
(defn- delete [path] {:f :remove :value {:path path}})
(defn- failed [path code] {:f :stat :value {:path path} :type :fail :error [code "message"]})
(defn- stat [path state] (if state {:f :stat :value {:path path} :answer (status state)} (failed path :NOT_FOUND)))
(defn- ls [path entries] {:f :list :value {:path path} :answer (update-vals entries status)})
(defn- ls-r [path entries] (assoc-in (ls path entries) [:value :recursive?] true))

(defn- check [minimum operations] ((store-checker/fresh initial minimum) {} (history operations)))

(defn- anomalies [& operations]
  (let [{:keys [valid? anomalies]} (check 0 operations)]
    (is (= valid? (empty? anomalies)))
    (set (map (juxt :anomaly :path) anomalies))))

(deftest a-read-after-a-change-must-show-it
  (are [change read path] (= #{[:stale path]} (anomalies [1 2 change] [3 4 read]))
    (put "/m/d/f" 2) (stat "/m/d/f" 1) "/m/d/f"
    (put "/m/d/f" 2) (stat "/m/d/f" nil) "/m/d/f"
    (put "/m/d/f" 2) (failed "/m/d/f" :NOT_A_DIRECTORY) "/m/d/f"
    (put "/m/d/f" 2) (ls "/m/d/f" {"f" 1}) "/m/d/f"
    (delete "/m/d/f") (ls "/m/d" {"f" 1}) "/m/d/f"
    (put "/m/d/g" 2) (ls "/m/d" {"f" 1}) "/m/d/g"
    (put "/m/d/g" 2) (ls "/m/d" {"f" 1 "g" :dir}) "/m/d/g"
    (move "/m/d" nil) (stat "/m/d/f" 1) "/m/d/f"
    (move "/m/d" nil) (ls "/m/d" {}) "/m/d"
    (move "/m/d" "/m/e") (ls-r "/m" {"/m/e" :dir}) "/m/e/f"))

(deftest a-read-cannot-show-what-the-store-does-not-have-yet
  (is (= #{[:stale "/m/d/f"]} (anomalies [1 2 (stat "/m/d/f" 2)] [3 4 (put "/m/d/f" 2)])))
  (is (= #{[:stale "/m/d/x"]} (anomalies [1 2 (ls "/m/d" {"f" 1 "x" 7})]))))

(deftest a-read-may-show-any-state-during-it
  (doseq [state [1 nil 2]]
    (is (= #{} (anomalies [1 9 (stat "/m/d/f" state)] [2 3 (delete "/m/d/f")] [4 5 (put "/m/d/f" 2)]))))
  (is (= #{} (anomalies [1 9 (ls "/m/d" {"f" 1 "g" 2})] [2 3 (delete "/m/d/f")] [4 5 (put "/m/d/g" 2)])))
  (is (= #{} (anomalies [1 2 (ls "/m" {"d" :dir})] [3 4 (ls "/m/d/f" {"f" 1})] [5 6 (ls-r "/m/d/f" {"/m/d/f" 1})]))))

(deftest a-later-read-must-not-go-back
  (let [slow-change [1 20 (put "/m/d/f" 2)]]
    (is (= #{[:went-back "/m/d/f"]} (anomalies slow-change [2 3 (stat "/m/d/f" 2)] [4 5 (ls "/m/d" {"f" 1})])))
    (is (= #{[:went-back "/m/d/f"]}
           (anomalies slow-change [3 4 (stat "/m/d/f" 2)] [2 5 (stat "/m/d/f" 1)] [6 7 (stat "/m/d/f" 1)])))
    (is (= #{} (anomalies slow-change [2 4 (stat "/m/d/f" 2)] [3 5 (stat "/m/d/f" 1)])) "concurrent reads have no order")))

(deftest a-repeated-state-is-not-a-step-back
  (is (= #{} (anomalies [1 2 (put "/m/g" 2)] [3 4 (stat "/m/g" 2)] [5 9 (delete "/m/g")] [6 7 (stat "/m/g" nil)]))))

(deftest a-thin-history-does-not-pass
  (let [operations [[1 2 (put "/m/d/f" 2)]
                    [3 4 (stat "/m/d/f" 2)]
                    [5 6 (ls "/m/d" {"f" 2})]
                    [7 8 (ls-r "/m/d" {"/m/d/f" 2})]]
        valid? #(:valid? (check 1 %))]
    (is (true? (valid? operations)))
    (is (= :unknown (valid? [])))
    (is (= :unknown (valid? (pop operations))))
    (is (= :unknown (valid? (assoc operations 0 [1 2 (assoc (put "/m/d/f" 2) :type :info)]))))
    (is (= :unknown (valid? (assoc operations 1 [3 4 (failed "/m/d/f" :UNAVAILABLE)]))))))

(deftest a-healthy-store-is-never-unavailable
  (are [code valid?] (= valid? (:valid? (store-checker/available {} (history [[1 2 (failed "/m/d" code)]]))))
    :STORE_UNAVAILABLE false
    :NOT_LEADER true))

(deftest the-writer-leaves-the-tree-that-the-checker-expects
  (let [test {:dir (str/trim (sh! "mktemp" "-d"))}
        store (io/file (mounted/filer test) "store")
        on-disk #(into {} (for [^File file (file-seq store)]
                            [(str mounted/mount-point (subs (str file) (count (str store))))
                             (if (.isDirectory file) :dir (.length file))]))]
    (try
      (doseq [table ["t0" "t1"]] (.mkdirs (io/file store table)))
      (loop [[change & more] (take 500 (filter :f (outside-writer/writes 7))), tree outside-writer/initial-tree]
        (when (and (is (= tree (on-disk))) change)
          (outside-writer/change! test change)
          (recur more (store-checker/changed tree change))))
      (finally (sh! "rm" "-rf" (:dir test))))))
