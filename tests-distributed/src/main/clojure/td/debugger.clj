(ns td.debugger
  "Suspends some threads of a master through the JVM's debugging interface, while its other threads keep running."
  (:require [td.log :as log])
  (:import (com.sun.jdi Bootstrap ObjectCollectedException ThreadReference VirtualMachine VMDisconnectedException)
           (com.sun.jdi.connect AttachingConnector Connector$Argument)
           (com.sun.jdi.event ThreadStartEvent)
           (com.sun.jdi.request EventRequest)))

(defn- port [node] (+ 3 (:raft-port node)))

(defn java-option
  "Lets the harness attach. The agent does not authenticate, so the node must be in a private network of td.net."
  [{:keys [host network] :as node}]
  (assert network)
  (str "-agentlib:jdwp=transport=dt_socket,server=y,suspend=n,quiet=y,address=" host ":" (port node)))

(defn- attach ^VirtualMachine [node]
  (let [^AttachingConnector connector (first (filter #(= "com.sun.jdi.SocketAttach" (.name ^AttachingConnector %))
                                                     (.attachingConnectors (Bootstrap/virtualMachineManager))))
        arguments (.defaultArguments connector)]
    (doseq [[name value] {"hostname" (:host node) "port" (port node) "timeout" 60000}]
      (.setValue ^Connector$Argument (get arguments name) (str value)))
    (.attach connector arguments)))

(defn- hold-new-threads
  "Each new thread starts suspended. Resumes those that do not match, until the connection ends."
  [^VirtualMachine vm matches?]
  (try
    (while true
      (let [events (.remove (.eventQueue vm))]
        (when-not (some #(and (instance? ThreadStartEvent %) (matches? (.thread ^ThreadStartEvent %))) events)
          (.resume events))))
    (catch VMDisconnectedException _)))

(defn suspend!
  "Suspends the threads whose names match, including those that start later. Returns a function that resumes them. They also
  resume if the harness ends."
  [node pattern]
  (let [vm (attach node)
        matches? #(try (re-matches pattern (.name ^ThreadReference %)) (catch ObjectCollectedException _))]
    (doto (.createThreadStartRequest (.eventRequestManager vm))
      (.setSuspendPolicy EventRequest/SUSPEND_EVENT_THREAD)
      .enable)
    (future (hold-new-threads vm matches?))
    (let [threads (filterv matches? (.allThreads vm))]
      (run! #(.suspend ^ThreadReference %) threads)
      (log/info "suspended" (count threads) "threads of" (:name node)))
    #(try (.dispose vm) (catch VMDisconnectedException _))))
