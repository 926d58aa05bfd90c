/*
 * A model of the rules in sync-rules.md, for the model checker Spin. scripts/lib/check-sync-model verifies each scenario, and then
 * requires a counterexample without each rule. It reads both lists from the tables below.
 *
 *   scenario     what happens                                          property
 *   OVERLAP      two syncs of one entry race with an outside writer    reads are fresh and never go back
 *   CLIENT       a client also changes that entry in the store         reads are fresh and never go back
 *   UPLOAD       a client uploads that entry, and may never commit     the uploaded key is seen
 *   SUBTREE      directories arrive below a recursive read             no unlisted directory is shown as empty
 *   SWAP         renames exchange a directory during its listing       a listing shows the directory's own entries
 *   JOB          a job writes a part, and then _SUCCESS                a listing after _SUCCESS has the part
 *
 *   rule                 scenario  statement
 *   MARK_INDEX           OVERLAP   A mark carries the state index from before the request.
 *   NEXT_INDEX           OVERLAP   An invalidation carries the next state index.
 *   PUBLISH              OVERLAP   A response is discarded if one published since its request confirms the row.
 *   PUBLISH_LOOKUP       OVERLAP   A lookup under the lock is published too.
 *   PUBLISH_BEFORE_LOCK  OVERLAP   A sync publishes its response before it checks the lock.
 *   LOCK_BEFORE_ROW      OVERLAP   A sync checks the lock before it reads the row.
 *   HOLD_LOCK            OVERLAP   The lock is held until the write is applied.
 *   AWAIT_SYNC           OVERLAP   A response that agrees with a row that a sync has locked is checked again under the lock.
 *   VIEW_AFTER_SYNC      OVERLAP   A read takes its view after its sync.
 *   ROW_CHANGED          CLIENT    A response is discarded if the row has changed since its request.
 *   DEFER_TO_CLIENT      CLIENT    An invalid entry stays invalid if a response agrees with its row while a client has locked it.
 *   LEASE                UPLOAD    A key with a write lease is due at every access.
 *   ARRIVE_RENAMED       SUBTREE   A directory that is renamed into a subtree records its arrival.
 *   ARRIVE_CREATED       SUBTREE   A directory that a sync creates records its arrival.
 *   ARRIVE_ANCESTORS     SUBTREE   The arrival reaches all ancestors.
 *   COMPLETE_INDEX       SUBTREE   A subtree mark is valid only if it is complete up to the newest arrival.
 *   ROUNDS               SUBTREE   A run is complete only after a round during which nothing arrived.
 *   RECHECK_ARRIVAL      SUBTREE   A recursive read syncs again if its view has an arrival that its sync did not cover.
 *   DISCARD_MOVED        SWAP      A listing is discarded if its directory has moved since the request, even away and back.
 *   RECHECK_PATH         SWAP      A read syncs again if its path leads to another directory.
 *   RECHECK_MOVED        SWAP      A read syncs again if its directory has moved since the request, even away and back.
 *   EVIDENCE             JOB       A lookup that finds a new _SUCCESS invalidates the directory's listing.
 *   ATOMIC_EVIDENCE      JOB       That invalidation is in the same journal entry as _SUCCESS.
 *   LISTED_EVIDENCE      JOB       A listing that finds a new _SUCCESS invalidates the listing too.
 *
 * Each statement, or atomic block, is one step, and any other process may run between two steps. So the store answers at any time
 * after a request, and the response arrives at any time after that. Failovers and clocks are not modeled.
 */

#ifndef WITHOUT
#define WITHOUT NOTHING
#endif
#define rule(name) (WITHOUT != name)

mtype = {
  NOTHING, MARK_INDEX, NEXT_INDEX, PUBLISH, PUBLISH_LOOKUP, PUBLISH_BEFORE_LOCK, LOCK_BEFORE_ROW, ROW_CHANGED, HOLD_LOCK, AWAIT_SYNC,
  VIEW_AFTER_SYNC, DEFER_TO_CLIENT, LEASE, ARRIVE_RENAMED, ARRIVE_CREATED, ARRIVE_ANCESTORS, COMPLETE_INDEX, ROUNDS,
  RECHECK_ARRIVAL, DISCARD_MOVED, RECHECK_PATH, RECHECK_MOVED, EVIDENCE, ATOMIC_EVIDENCE, LISTED_EVIDENCE
};

#define max(a, b) ((a) > (b) -> (a) : (b))

byte stateIndex = 1;

/* ---- One entry: marks, invalidations, order and uploads ---- */

#if defined(OVERLAP) || defined(CLIENT) || defined(UPLOAD)

/* The bounds of the search. The first of the two readers makes one read. */
#ifndef OUTSIDE_CHANGES
#ifdef OVERLAP
#define OUTSIDE_CHANGES 2
#define SECOND_READER_READS 2
#else
#define OUTSIDE_CHANGES 1
#define SECOND_READER_READS 1
#endif
#endif

/* The store. Each change creates or deletes the entry, so an old response can become true again. */
byte version;
#define valueAt(v) ((v) % 2)
#define stored valueAt(version)

/* Only for the property: the newest version that was announced, or that a finished read must have seen. */
byte known;

/* A client's change takes effect at some time during its call. Until then, reads may show it although the store is ahead of it. */
byte written;
#define allowed (written > 0 -> written : version)

/* The namespace. The entry is loaded, and the store has changed it since. */
bit row = 1;
byte rowIndex, mark, invalidation = 1;
bool leased;
#define due (mark < invalidation || (leased && rule(LEASE)))

/* The leader's memory. For each running sync, published is the set of values that the other sync has received since the request. */
mtype = { FREE, BY_SYNC, BY_CLIENT };
mtype lock = FREE;
bool running[2];
byte published[2];
#define other (1 - _pid)
#define rowIsConfirmed ((published[_pid] >> row) & 1)

inline writeRow(value) {
  stateIndex++;
  row = value;
  rowIndex = stateIndex
}

inline invalidate() {
  invalidation = (rule(NEXT_INDEX) -> stateIndex + 1 : stateIndex);
  stateIndex++
}

inline publishIf(condition) {
  published[other] = published[other] | ((condition && running[other]) << response)
}

/* The property: the store had this value at the oldest version that the read allows, or later. */
inline answer(value) {
  oldest = (valueAt(oldest) == value -> oldest : oldest + 1);
  assert(oldest <= version);
  known = max(known, (oldest > allowed -> allowed : oldest));
  oldest = 0
}

/* Takes the lock, and makes the row equal to the response, or to a new lookup if the response may be out of date. */
inline settle() {
  atomic {
    lock == FREE -> lock = BY_SYNC;
    needsLookup = (response != row && (agrees || (rowIndex > since && rule(ROW_CHANGED)) || (rowIsConfirmed && rule(PUBLISH))))
  };
  if
  :: needsLookup -> response = stored; publishIf(rule(PUBLISH_LOOKUP))
  :: else
  fi;
  if
  :: !rule(HOLD_LOCK) -> lock = FREE
  :: else
  fi;
  atomic {
    if
    :: response != row -> writeRow(response)
    :: else
    fi;
    lock = (rule(HOLD_LOCK) -> FREE : lock);
    needsLookup = false
  }
}

inline sync() {
  response = stored;
  if
  :: !rule(PUBLISH_BEFORE_LOCK) -> holder = lock; publishIf(true); agrees = (response == row)
  :: !rule(LOCK_BEFORE_ROW)     -> publishIf(true); agrees = (response == row); holder = lock
  :: else                       -> publishIf(true); holder = lock; agrees = (response == row)
  fi;
  if
  :: !agrees || (holder == BY_SYNC && rule(AWAIT_SYNC)) -> holder = 0; settle()
  :: agrees && holder == BY_CLIENT && due && rule(DEFER_TO_CLIENT) -> atomic { invalidate() }
  :: else
  fi;
  atomic {
    mark = max(mark, (rule(MARK_INDEX) -> since : stateIndex));
    running[_pid] = false;
    published[_pid] = 0; response = 0; holder = 0; agrees = false
  }
}

inline beginSync() {
  since = stateIndex;
  running[_pid] = true
}

/*
 * Reads at interval 0. A read of a due path at any other interval takes the same steps, and promises less.
 * Variables are cleared after their last use, which keeps the search small.
 */
active [2] proctype reader() {
  byte reads = (_pid == 0 -> 1 : SECOND_READER_READS), oldest, since;
  bit response, view;
  mtype holder;
  bool agrees, needsLookup;
end:
  do
  :: atomic { reads > 0 -> reads--; oldest = allowed; view = (rule(VIEW_AFTER_SYNC) -> 0 : row); beginSync() };
     sync();
     atomic { view = (rule(VIEW_AFTER_SYNC) -> row : view); answer(view); view = 0; since = 0 }
  od
}

/* Reads at interval -1 that need no sync. */
active proctype cachedReader() {
  byte oldest;
end:
  do
  :: atomic { !due -> oldest = known; answer(row) }
  od
}

#ifndef UPLOAD
/* A store event or a peer cluster may announce the changes so far. */
active proctype outsideWriter() {
  byte changes, unannounced;
end:
  do
  :: atomic { changes < OUTSIDE_CHANGES -> changes++; version++; unannounced = version }
  :: atomic { unannounced > 0 -> invalidate(); known = max(known, unannounced); unannounced = 0 }
  od
}
#endif

#ifdef CLIENT
active proctype client() {
  atomic { lock == FREE -> lock = BY_CLIENT };
  atomic { version++; written = version };
  atomic { writeRow(valueAt(written)); known = max(known, written); written = 0 };
  lock = FREE
}
#endif

#ifdef UPLOAD
/* The client writes to the store without a lock. Its key must be seen as soon as the store has it. */
active proctype uploader() {
  bit response;
  atomic { leased = true; invalidate() };
  atomic { version++; known = version };
  if
  :: skip /* The client never commits. */
  :: atomic { lock == FREE -> lock = BY_CLIENT };
     response = stored;
     atomic { writeRow(response); leased = false };
     lock = FREE
  fi
}
#endif

#endif

/* ---- A subtree: completeness, and the answer to a recursive read ---- */

#ifdef SUBTREE

/*
 * Readers list TABLE recursively. MONTH is in it from the start. A client renames STAGED into it, and another program creates
 * WRITTEN in it. Every directory has files in the store, so a directory that is not listed would wrongly appear empty.
 */
#define TABLE 0
#define MONTH 1
#define STAGED 2
#define WRITTEN 3
#define DIRECTORIES 4
#define NOWHERE 4

byte parent[DIRECTORIES] = { NOWHERE, TABLE, NOWHERE, NOWHERE };
bool listed[DIRECTORIES];
bool writtenInStore;

/* Of TABLE: the newest arrival below it, and the index up to which its subtree mark is complete (0: no mark). */
byte arrivalBelow, complete;

inline arrive(directory, destination, isRecorded) {
  stateIndex++;
  parent[directory] = destination;
  arrivalBelow = (isRecorded && (destination == TABLE || rule(ARRIVE_ANCESTORS)) -> stateIndex : arrivalBelow)
}

inline createIfNew(found) {
  if
  :: found && parent[WRITTEN] == NOWHERE -> arrive(WRITTEN, MONTH, rule(ARRIVE_CREATED))
  :: else
  fi
}

/* Visits each directory that is in the subtree when its turn comes. Parents have lower numbers than their children. */
inline round() {
  for (d : TABLE .. WRITTEN) {
    if
    :: (d == TABLE || parent[d] != NOWHERE) && !listed[d] ->
       response = (d == MONTH && writtenInStore);
       atomic { createIfNew(response); response = false };
       listed[d] = true
    :: else
    fi
  }
}

inline answer() {
  for (d : TABLE .. WRITTEN) {
    assert(listed[d] || (d != TABLE && parent[d] == NOWHERE))
  }
}

active [2] proctype reader() {
  byte d, covered;
  bool response;
  atomic {
    if
    :: complete > 0 && (complete >= arrivalBelow || !rule(COMPLETE_INDEX)) -> answer(); goto done
    :: else
    fi
  };
again:
  covered = stateIndex;
  round();
  atomic {
    if
    :: arrivalBelow > covered && rule(ROUNDS) -> goto again
    :: else -> covered = (rule(ROUNDS) -> covered : stateIndex)
    fi
  };
  complete = max(complete, covered);
  atomic {
    if
    :: arrivalBelow > covered && rule(RECHECK_ARRIVAL) -> goto again
    :: else -> answer()
    fi
  };
done:
}

active proctype renamer() {
  if
  :: atomic { arrive(STAGED, TABLE, rule(ARRIVE_RENAMED)) }
  :: atomic { arrive(STAGED, MONTH, rule(ARRIVE_RENAMED)) }
  fi
}

/* Another program creates the directory, and a client's lookup finds it. */
active proctype outsideWriter() {
  writtenInStore = true;
  atomic { createIfNew(true) }
}

#endif

/* ---- One path and two directories: the answer to a listing ---- */

#ifdef SWAP

/* The directory at the path, in both the store and the namespace. The store is asked by path, but rows belong to a directory. */
bit atPath;
byte movedIndex[2];

/* For each directory, the directory whose files its rows show. */
#define UNLISTED 2
byte rows[2] = UNLISTED;

#define moved (movedIndex[directory] > since)

active [2] proctype reader() {
  bit directory, response;
  byte since;
again:
  atomic { directory = atPath; since = stateIndex };
  if
  :: rows[directory] == UNLISTED ->
     response = atPath;
     atomic {
       if
       :: atPath != directory || (moved && rule(DISCARD_MOVED))
       :: else -> rows[directory] = response
       fi
     }
  :: else
  fi;
  atomic {
    if
    :: atPath != directory && rule(RECHECK_PATH) -> goto again
    :: atPath == directory && moved && rule(RECHECK_MOVED) -> goto again
    :: else -> assert(rows[atPath] == atPath)
    fi
  }
}

inline exchange() {
  stateIndex++;
  atPath = 1 - atPath;
  movedIndex[0] = stateIndex;
  movedIndex[1] = stateIndex
}

active proctype renamer() {
  atomic { exchange() };
  atomic { exchange() }
}

#endif

/* ---- The output of a job: evidence ---- */

#ifdef JOB

/* The directory was listed while it was empty. Entries only appear, so the rules of order are not needed here. */
bool partInStore, successInStore;
bool partRow, successRow;
byte mark = 1, invalidation;

inline invalidate() {
  stateIndex++;
  invalidation = stateIndex
}

inline createSuccess(isEvidence) {
  atomic {
    isNew = (foundSuccess && !successRow);
    successRow = (successRow || foundSuccess);
    if
    :: isNew && isEvidence && rule(ATOMIC_EVIDENCE) -> invalidate()
    :: else
    fi
  };
  if
  :: isNew && isEvidence && !rule(ATOMIC_EVIDENCE) -> atomic { invalidate() }
  :: else
  fi
}

/* A listing is no snapshot: the store reads the names in any order, and the sync journals them in any order. */
inline list() {
  since = stateIndex;
  if
  :: foundPart = partInStore; foundSuccess = successInStore
  :: foundSuccess = successInStore; foundPart = partInStore
  fi;
  if
  :: partRow = (partRow || foundPart); createSuccess(rule(LISTED_EVIDENCE))
  :: createSuccess(rule(LISTED_EVIDENCE)); partRow = (partRow || foundPart)
  fi;
  mark = max(mark, since)
}

active proctype job() {
  partInStore = true;
  successInStore = true
}

/* A reader at interval 0, or a scheduled sync. */
active proctype lister() {
  byte since;
  bool foundPart, foundSuccess, isNew;
  list()
}

/* Requests _SUCCESS by name, and lists the directory at interval -1 if it is there. */
active [2] proctype reader() {
  byte since;
  bool foundPart, foundSuccess, isNew;
  if
  :: !successRow -> foundSuccess = successInStore; createSuccess(rule(EVIDENCE))
  :: else
  fi;
end:
  successRow;
  if
  :: mark < invalidation -> list()
  :: else
  fi;
  assert(partRow)
}

#endif
