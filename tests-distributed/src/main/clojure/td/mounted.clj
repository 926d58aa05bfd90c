(ns td.mounted
  "A writable mount of a directory of this machine: the client that also writes the bytes of files, and the comparison of
  the namespace with the directory. Nobody but the masters and this client touches the directory.

  A file is made by :create with :incomplete?, then :complete with :bytes, at a path that nobody else uses; the client
  writes the bytes there before it completes it. A step whose step before was not acknowledged is left out, as a writer
  would that does not know whether it has the file."
  (:require [clojure.java.io :as io]
            [clojure.string :as str]
            [td.client :as client]
            [td.cluster :as cluster]
            [td.namespace-client :as nc])
  (:import (io.cadastre.client ListOptions LoadOptions MetadataClient MountOptions Page ReadOptions)
           (io.cadastre.core.api.proto FileStatus LoadMetadataProgress LoadType)
           (io.cadastre.core.error ErrorCode MetadataException)
           (io.cadastre.core.inode.proto InodeKind)
           (java.io File)
           (java.nio.file FileVisitOption Files LinkOption OpenOption Path StandardOpenOption)
           (java.nio.file.attribute FileTime)
           (java.time Duration)
           (java.util.function Consumer)))

(def mount-point "/data")

(defn filer "The directory that contains the store, and nothing else." ^File [test] (.getAbsoluteFile (io/file (:dir test) "filer")))

(defn- directory ^File [test] (io/file (filer test) "store"))

(defn in-store
  "The store's file for a path below the mount point."
  ^Path [test path]
  (.toPath (io/file (directory test) (subs path (inc (count mount-point))))))

;; ---- the client

(defn- write-bytes! [test {:keys [path bytes]}]
  (Files/write (in-store test path) (byte-array bytes)
               ^"[Ljava.nio.file.OpenOption;" (into-array OpenOption [StandardOpenOption/CREATE_NEW StandardOpenOption/WRITE])))

(defn- step-before
  "What must have been acknowledged before: [path what]."
  [{:keys [f value]}]
  (case f
    :complete [(:path value) :create]
    :rename (when (:written? value) [(:from value) :complete])
    nil))

(defrecord MountedClient [inner acknowledged]
  client/Client
  (open! [_ test thread] (MountedClient. (client/open! inner test thread) acknowledged))
  (invoke! [_ test {:keys [f value] :as operation}]
    (let [before (step-before operation)]
      (if (and before (not (@acknowledged before)))
        (assoc operation :type :fail :error [:step-before-unknown])
        (do
          (when (= :complete f) (write-bytes! test value))
          (let [done (client/invoke! inner test operation)]
            (when (and (= :ok (:type done)) (#{:create :complete} f))
              (swap! acknowledged conj [(:path value) f]))
            done)))))
  (close! [_ test] (client/close! inner test)))

(defn mounted-client [options] (->MountedClient (nc/namespace-client options) (atom #{})))

;; ---- the comparison

(defn- store-entry [^Path file]
  (let [attributes (Files/readAttributes file "unix:mode,size,isDirectory,lastModifiedTime"
                                         ^"[Ljava.nio.file.LinkOption;" (into-array LinkOption [LinkOption/NOFOLLOW_LINKS]))
        mode (bit-and 07777 (int (get attributes "mode")))]
    (if (get attributes "isDirectory")
      {:kind :dir :mode mode}
      {:kind :file :mode mode :size (get attributes "size")
       :mtime (.toMillis ^FileTime (get attributes "lastModifiedTime"))})))

(defn- store-tree
  "Every entry of the store by its path in the namespace."
  [test]
  (let [root (.toPath (directory test))]
    (with-open [files (Files/walk root (into-array FileVisitOption []))]
      (into (sorted-map)
            (comp (remove #(= root %))
                  (map (fn [^Path file] [(str mount-point "/" (.relativize root file)) (store-entry file)])))
            (iterator-seq (.iterator files))))))

(defn- namespace-entry [^FileStatus s]
  (cond
    (= InodeKind/DIRECTORY (.getKind s)) {:id (.getId s) :kind :dir :mode (.getMode s)}
    (.getIncomplete s) {:id (.getId s) :incomplete true}
    :else {:id (.getId s) :kind :file :mode (.getMode s) :size (.getSize s) :mtime (.getMtimeMillis s)}))

(defn- namespace-tree
  "Every entry of the mount as the namespace has it; the store is not asked."
  [^MetadataClient c]
  (with-open [stream (.list c mount-point (-> ListOptions/DEFAULT
                                              (.withRecursive true)
                                              (.withRead (.withLoadType ReadOptions/DEFAULT LoadType/NEVER))))]
    (into (sorted-map)
          (mapcat (fn [^Page page] (map (fn [^FileStatus s] [(.getPath s) (namespace-entry s)]) (.entries page))))
          (iterator-seq stream))))

(defn- compared
  "Of an incomplete file the store may have the bytes already."
  [named stored]
  (let [incomplete? #(get-in named [% :incomplete])
        named-files (into (sorted-map) (remove (comp incomplete? key)) named)
        stored-files (into (sorted-map) (remove (comp incomplete? key)) stored)]
    {:entries (count stored-files)
     :incomplete (- (count named) (count named-files))
     :only-in-store (vec (take 20 (remove named-files (keys stored-files))))
     :only-in-namespace (vec (take 20 (remove stored-files (keys named-files))))
     :differing (vec (take 20 (for [[path entry] named-files
                                    :let [there (stored-files path)]
                                    :when (and there (not= there (dissoc entry :id)))]
                                [path {:namespace entry :store there}])))}))

(defn- forced-load
  "Compares the whole mount with its store, and repeats that if an election interrupts it. Returns the counts of the last attempt,
  and the :differences of a dry run."
  [^MetadataClient c dry-run?]
  (cluster/await-true
   "an uninterrupted load" cluster/hang-s
   #(try
      (let [differences (volatile! [])
            ^LoadMetadataProgress p
            (.loadMetadata c mount-point
                           (-> LoadOptions/DEFAULT (.withRecursive true) (.withForce true) (.withDryRun (boolean dry-run?)))
                           (reify Consumer
                             (accept [_ progress]
                               (vswap! differences into (.getDifferencesList ^LoadMetadataProgress progress)))))]
        {:counts {:created (.getCreated p) :updated (.getUpdated p) :replaced (.getReplaced p) :deleted (.getDeleted p)
                  :skipped (.getSkipped p) :failed (.getFailed p)}
         :differences @differences})
      (catch MetadataException e
        (when-not (= ErrorCode/UNAVAILABLE (.code e)) (throw e))))))

(defn mount!
  "Mounts a new store that has these directories, and loads it; before the first operation of a test."
  [{:keys [^MetadataClient admin] :as test} paths]
  (doseq [path paths] (.mkdirs (.toFile (in-store test path))))
  (.mount admin mount-point (str "file://" (.getAbsolutePath (directory test))) (.withWritable MountOptions/DEFAULT true))
  (forced-load admin false))

(defn mount-as-sole-writer!
  "As `mount!`, with the interval -1. The model replays only the clients' changes, so no read may sync."
  [{:keys [^MetadataClient admin] :as test} paths]
  ;; Set on an existing mount, the interval would invalidate it, and each renamed directory would take that invalidation along.
  (.setPolicy admin "/" {"cadastre.user.file.metadata.sync.interval" "-1"})
  (mount! test paths))

(defn check
  "After the last operation: the comparison with the store, a forced load of everything, and both again. The counts are those
  of dry runs before and after the load, because a dry run can be repeated.

  The load may bring the times of directories in line, and those of nothing else: when an entry comes or goes, the
  namespace takes its own time for the directory's, and the store its own, a moment later."
  [{:keys [^MetadataClient admin] :as test}]
  (let [c (.withTimeout admin (Duration/ofMinutes 10))
        first-tree (namespace-tree c)
        before (compared first-tree (store-tree test))
        [planned _ remaining] (mapv #(forced-load c %) [true false true])
        updates (keep #(second (re-matches #"update (.*)" %)) (:differences planned))
        second-tree (namespace-tree c)]
    {:before before
     :loads (mapv :counts [planned remaining])
     :updated-directories (count (filter #(or (= mount-point %) (= :dir (get-in first-tree [% :kind]))) updates))
     :updated-others (vec (take 20 (remove #(or (= mount-point %) (= :dir (get-in first-tree [% :kind]))) updates)))
     :after (compared second-tree (store-tree test))
     ;; Directories are compared without their times.
     :unchanged? (= first-tree second-tree)}))
