(ns td.net
  "A network for each master, in which what one of them sends to another can get lost.

  Each is a network namespace with one address; a bridge joins them and the harness. A sender that is told a hardware address
  of the receiver that nobody has sends into the void: in one direction, without a word to anyone, on open connections too.
  The harness's own network is the run's alone (`scripts/lib/jepsen --own-network`), so that nobody else is met or cut off, and all
  of it is gone with the last process, however that ends.

  Proxies between the masters would not do. All masters know each other by the same addresses, those in the Raft configuration,
  so a proxy could not tell who sends; and it would take from a sender, and acknowledge, what never arrives."
  (:require [clojure.java.io :as io]
            [clojure.string :as str]
            [td.shell :refer [sh sh!]])
  (:import (java.io File)))

;; A place in the network is {:place 1.. :network File}. Place 0 is the harness.
(def harness {:place 0})

(defn address [place] (str "10.77.0." (inc place)))

(defn- hardware [place] (format "02:00:00:00:00:%02x" place))

(def ^:private nobody "02:00:00:00:ff:ff")

(defn entering "How a command begins that runs in the network of a place." [{:keys [network]}]
  (when network ["nsenter" (str "--net=" network)]))

(defn- ip! [where & words] (apply sh! (concat (entering where) ["ip"] words)))

(defn- direct!
  "Has a place send to this hardware address what is for another one."
  [from to hardware]
  (ip! from "neigh" "replace" (address (:place to)) "lladdr" hardware "nud" "permanent" "dev" (if (:network from) "eth0" "masters")))

(defn- join! [{:keys [place ^File network] :as where}]
  (let [port (str "master" place)]
    (spit network "")
    (sh! "unshare" (str "--net=" network) "true")
    (ip! harness "link" "add" port "master" "masters" "type" "veth"
         "peer" "name" "eth0" "address" (hardware place) "netns" network)
    (ip! harness "link" "set" port "up")
    (ip! where "link" "set" "lo" "up")
    (ip! where "addr" "add" (str (address place) "/24") "dev" "eth0")
    (ip! where "link" "set" "eth0" "up")))

(defn lose! "What these [sender receiver] send gets lost from now on." [pairs]
  (doseq [[from to] pairs] (direct! from to nobody)))

(defn heal! [pairs]
  (doseq [[from to] pairs] (direct! from to (hardware (:place to)))))

(defn block-ports!
  "Drops the packets that arrive for these TCP ports of a master, on open connections too. Returns a function that ends that."
  [where ports]
  (assert (:network where) "nftables may change only a network of this run")
  (let [nft! #(apply sh! (concat (entering where) ["nft" %]))]
    (nft! (str "add table inet td; add chain inet td in { type filter hook input priority 0; }; "
               "add rule inet td in tcp dport { " (str/join ", " ports) " } drop"))
    #(nft! "delete table inet td")))

(defn remove! "Ends these networks, or what there is of them: the next test of the run makes its own." [places]
  (doseq [{:keys [place network]} places]
    (sh "ip" "link" "del" (str "master" place))
    (sh "umount" network))
  (sh "ip" "link" "del" "masters"))

(defn make! "Joins these places and the harness." [places]
  (remove! places)
  (ip! harness "link" "set" "lo" "up")
  (ip! harness "link" "add" "masters" "type" "bridge")
  (ip! harness "link" "set" "masters" "address" (hardware 0) "up")
  (ip! harness "addr" "add" (str (address 0) "/24") "dev" "masters")
  (run! join! places)
  (let [all (cons harness places)]
    (heal! (for [from all, to all :when (not= from to)] [from to]))))

(defn unavailable
  "Why networks cannot be cut here, or nil if they can."
  []
  (if-not (Boolean/getBoolean "td.own.network")
    "it needs a network of its own: scripts/lib/jepsen --own-network, as root and with iproute2"
    (let [place {:place 1 :network (File/createTempFile "td-" ".network")}]
      (try
        (make! [place])
        nil
        (catch Exception e (.getMessage e))
        (finally
          (remove! [place])
          (io/delete-file (:network place) true))))))
