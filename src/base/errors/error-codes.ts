/**
 * What each error code means, under the exit code of a command that fails with it. docs/reference/errors.md is made from this table, and a test
 * compares it with the codes in the source. The keys have no quotes, so that the search for codes does not count them as uses.
 */
export const ERROR_CODES: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  '1': {
    BAD_CONFIGURATION:
      'A node cannot use its configuration, or the certificates or the password with which it reaches etcd.',
    CHANGE_REFUSED:
      'The cluster refused a change of its members, or the change would leave it without a voter.',
    CLUSTER_BUSY: 'Another command is working on the cluster; try again when it is done.',
    CLUSTER_CHANGED:
      'The cluster changed while the command waited for a confirmation or a lock, so nothing was done.',
    CLUSTER_EXISTS: 'The command creates a cluster, but one with that name exists.',
    CLUSTER_REPLACED: 'The cluster that the command followed was deleted, and a new one has its name.',
    COMPACTED:
      'The cluster no longer has the revision from which a watch should continue, so changes may have been missed.',
    CONNECTION_BOUND: 'A setting of the REPL cannot change while `MULTI` or `WATCH` is in force.',
    CONNECTION_LOST:
      'The connection ended during a transaction, a subscription or `MONITOR`, and its state is gone.',
    CROSSSLOT:
      'With shards, the keys of one command, transaction or fence are in different slots; give them the same hash tag.',
    DAMAGED_LOG: 'A node cannot start, because its log or its snapshot is damaged.',
    DAMAGED_REGISTRY:
      'The record of the cluster, `cluster.json`, is missing or does not describe this cluster.',
    DATA_LOST: 'A node has lost its data, and must not take part as if it still had it.',
    DATA_TOO_NEW: 'A later release of conclave wrote the data of a node.',
    DISK_FAILURE: 'A node ended, because it could not read or write its files.',
    DISK_FULL: 'The disk that holds the files of conclave is full.',
    DISK_READ_ONLY: 'The disk that holds the files of conclave is read-only.',
    EDITOR_FAILED: 'The editor of `edit` did not start or ended with an error, so nothing was written.',
    ENDPOINT_FAILED: 'The process of the endpoint did not start; the hint names its log.',
    ETCD_ENDED: 'The etcd process behind a node ended.',
    ETCD_NOT_FOUND: 'etcd is not installed, or its program cannot be run.',
    FENCED: 'Nothing was written, because the fencing token is not that of the present holder of the lock.',
    FILES_GONE: 'A node ended, because its files were deleted or replaced while it ran.',
    FILE_EXISTS: '`init` found that the project already has a file, and left it unchanged.',
    FOLDER_LOCKED: 'A node cannot start, because another process uses its data folder.',
    HAS_MAJORITY: '`recover` is not needed, because a majority of the nodes runs or has intact data.',
    HOME_NOT_A_FOLDER: 'A part of the path to the files of conclave is a file instead of a folder.',
    HOME_NOT_READABLE: 'conclave cannot read one of its own files, usually for lack of permission.',
    HOME_NOT_WRITABLE: 'conclave has no permission to write one of its own files.',
    HOME_TOO_NEW:
      'A later release of conclave wrote a file in `CONCLAVE_HOME`, such as the settings or the record of a cluster.',
    INTERNAL: 'The command has met a bug in conclave; `DEBUG=conclave` shows the stack trace.',
    INTERNAL_ERROR: 'A node ended because of a bug in conclave.',
    KEYS_LEFT:
      'The command could not delete the keys that it had written for its own work; the message has their prefix.',
    KEY_CHANGED: 'A key of the source was replaced while `move` was reading it.',
    KEY_NOT_FOUND: 'The key does not exist.',
    LEASE_TOO_SHORT: 'The cluster answers too slowly to keep a lock with so short a lease.',
    LOCK_BUSY: 'Somebody else holds the lock, and did not release it within the time to wait.',
    LOCK_LOST: 'The lock was broken or its lease was not renewed in time, so somebody else may hold it.',
    LOCK_NOT_HELD: 'Nobody holds the lock that you named.',
    LOST_WRITE: 'The guided tour could not read back a write that its cluster had acknowledged.',
    LOST_WRITES:
      'A node lacks writes that it had on disk, and starts only with a good copy of its data or with `--accept-loss`.',
    NODES_DID_NOT_START:
      'Some nodes did not start, although enough remain for a majority; `failed` lists them.',
    NODE_DID_NOT_START: 'A node exited during its start, and logged no reason.',
    NODE_ENDED: 'A node ended while the command waited for it to catch up or to receive replicas.',
    NODE_REMOVED: 'The node does not run, because it was removed from the cluster.',
    NODE_RUNNING: 'The node must be stopped before you rebuild it or accept its loss.',
    NODE_RUNS: 'Nothing was deleted, because a node still answers from a process that you cannot see.',
    NODE_SILENT: 'Nodes did not confirm in time that they have applied a fault or begun to record.',
    NOPERM: 'The etcd cluster requires a user, or its user may not read the keys under the prefix.',
    NOT_ATTACHED: '`detach` was used on a cluster that conclave itself started.',
    NOT_A_MEMBER: 'The node cannot be replaced, because it was removed or never became a member.',
    NOT_CONFIRMED: 'You did not confirm the question, so nothing was done.',
    NOT_PERMITTED: 'The process belongs to another user, so you may not stop or pause it.',
    NOT_RUNNING: 'The cluster has no node on which a fault could act.',
    NOT_STRUCK: 'A fault did not strike as many commands as you waited for, before it ended or time ran out.',
    NO_FREE_PORT: 'There are not enough free ports at or above the base port.',
    NO_GUARD: 'conclave could not start the process that watches over your command.',
    NO_HOME: 'The user has no home folder, and `CONCLAVE_HOME` is not set.',
    NO_NODE_MATCHES: 'At present, the selector matches no node for this action.',
    NO_PROCESS_TABLE:
      'On a system without `/proc`, `ps` or `lsof` is missing, has failed, or did not answer within 5 seconds.',
    NO_QUORUM:
      'The cluster, or the shard that is needed, has no working majority; a request that gets this error has had no effect.',
    NO_SUCCESS: 'Not one request to a measured system succeeded.',
    NO_SUCCESSOR:
      'The leader cannot hand over, because the chosen node, or every other voter, is unable to lead.',
    NO_VIOLATION: 'There is nothing to shrink, because the simulated run violates no invariant.',
    NO_VOTE: 'The node cannot lead, because it has no vote or is not a replica of the shard.',
    OUT_OF_MEMORY:
      'A write was rejected because the data has reached the memory limit, or a node ran out of memory.',
    AMBIGUOUS_TIME:
      'A clock has jumped, so the time does not name one revision. The message names those that it may mean; give one of them instead.',
    OUT_OF_REACH:
      'The cluster has no key history at that point, or does not have that revision yet. The message names the nearest one that works.',
    OUT_OF_SIGHT:
      'The cluster runs in another container or sandbox that shares `CONCLAVE_HOME`, so nothing was done.',
    OVERLOADED:
      'The cluster or the server cannot take the request now; it had no effect, so you can try again.',
    PAST_DAMAGED:
      'The files for that part of the key history are damaged or missing on every node. The present keys are not affected.',
    PAST_FAILED:
      'The process that reads the key history ended early, for example because it ran out of memory.',
    PEER_TOO_NEW: '`upgrade` found nodes of a later release, and a cluster cannot go back.',
    PORT_FORBIDDEN: 'This user may not listen on the port.',
    PORT_TAKEN: 'Another program or cluster has a port that a node or the endpoint needs.',
    PRECONDITION_FAILED:
      'Nothing was written, because a condition such as `--if-value` did not hold, or the key changed during `edit`.',
    PREFIX_OVERLAP: 'In this etcd, the prefix, or one that overlaps with it, belongs to another cluster.',
    PROCESS_STUCK: 'A process did not exit even after `SIGKILL`, probably because a disk does not respond.',
    PROTOCOL:
      'The answer was not what a node of this release sends; another program or release may have the port.',
    REFUSED:
      'The cluster or a Redis server answered with an error that has no more specific code, or would do so for a line of a data file.',
    REPORT_FAILED: '`torture` or `lab` cannot write the folder of its report.',
    RESTART_REFUSED:
      'The next step of a rolling restart would cost the cluster or a shard its majority, or a fault would keep the node from catching up.',
    RIVAL_FAILED: 'A system that `--against` names did not start.',
    SOURCE_RESTARTED: 'A server of the source restarted during a `move`, and may have lost keys.',
    TARGET_NOT_EMPTY: 'The target of a `move` already has keys, and `--wipe` was not given.',
    TIMEOUT:
      'Time ran out while the command waited for an answer, a condition or progress; a write that was sent gets `UNKNOWN_OUTCOME` instead.',
    UNFINISHED_OPERATION:
      'An earlier load, restore or move is not finished, so keys may be missing; the hint says how to finish it.',
    UNKNOWN_OUTCOME:
      'A write or a change of the members was sent but not confirmed; it may have taken effect, or may still do so.',
    UNREACHABLE:
      'No node or server could be reached, or the connection broke without leaving a write in doubt.',
    UPGRADE_NEEDED:
      'Processes or data have a release that is too old for this; run `conclave upgrade`, or `conclave up` for a stopped cluster.',
    VALUE_TOO_LONG: 'Standard input is longer than a value may be, so nothing was written.',
    WRONGTYPE: 'The key holds another type than the command works on.',
    WRONG_PASSWORD: 'The password is missing or wrong.',
  },
  '2': {
    ACCEPTED_TOO_NEW: 'A later release of conclave wrote the file of accepted findings.',
    AMBIGUOUS_NODE: 'A name in the nodes of a ring can be read in two ways; add a weight with `=`.',
    BACKUP_DAMAGED: 'The backup is empty, cut short or damaged.',
    BACKUP_TOO_NEW: 'A later release of conclave wrote the backup.',
    BAD_CHOICE: 'A value is not one of the choices that the hint lists.',
    BAD_CLOCK: 'A fault of the clock needs either a shift or a drift.',
    BAD_CLUSTER_NAME:
      'The name of a cluster must have up to 63 letters, digits, dots, dashes and underscores, and begin with a letter or digit.',
    BAD_CONDITION: 'The condition to wait for is unknown, or does not exist under this engine.',
    BAD_DATA: 'A data file has lines or keys that cannot be loaded, or cannot be decompressed.',
    BAD_DURATION: 'A duration cannot be read or is out of range, or a period ends before it begins.',
    BAD_ENDPOINT: 'An address to attach is not the URL of an etcd member.',
    BAD_EXCESS: '`--excess` is not a number above 0.',
    BAD_FENCE: 'A fence is not the name of a lock with a fencing token.',
    BAD_HISTORY:
      'An event of an operation history is malformed, contradicts earlier ones, or has a command that `check` does not know.',
    BAD_KEYS: '`ring lookup` was given both `-` and other keys.',
    BAD_KEY_COUNT: 'The number of sample keys for a ring is not a whole number within its range.',
    BAD_LOCK_NAME: 'The name of a lock is empty or too long.',
    BAD_MIX: '`--mix` is not a ratio of puts to gets, such as `80:20`.',
    BAD_NAME: 'A node of a ring has no valid name, or the nodes are not an array.',
    BAD_NODES: 'The nodes of a ring are neither a valid count nor a list of names.',
    BAD_NODE_NAME: 'A new node cannot have this name, or one name was given for several nodes.',
    BAD_NUMBER: 'A value is not a number of the required kind, or is out of range.',
    BAD_OPTION: 'An option or a number given to a ring, or to another method of hashing, is invalid.',
    BAD_PASSWORD_FILE: 'The password file cannot be read, or does not have one valid line.',
    BAD_PATH: 'A path cannot serve here, for example because it is empty, a folder, or `-`.',
    BAD_PATTERN: 'A regular expression or a pattern of keys is malformed.',
    BAD_POINT:
      'A point in the key history is not a revision or a time, or is in the future, or `--since` is after `--until`.',
    BAD_PORT: 'The base port leaves no room for the nodes, or gives a node the port of the endpoint.',
    BAD_PROBABILITY: 'A probability is not between 0 and 1, or 0% and 100%.',
    BAD_PROJECT_FILE:
      '`conclave.config.json` cannot be read, has a mistake, or sets something that a project may not set.',
    BAD_RATE: 'The drift of a clock is not a number within its range.',
    BAD_SCENARIO:
      'A scenario for `play` cannot be read, has a wrong step, or is too large for the chosen output.',
    BAD_SCRIPT: 'What follows `script:` in a fault is not the SHA1 of a script, or its start.',
    BAD_SELECTOR: 'A selector that must stand alone was combined with other nodes.',
    BAD_SETTING: 'A stored setting is neither text nor a number.',
    BAD_SIZE: 'A size of memory cannot be read, or is out of range.',
    BAD_SPEED: 'A speed is not written like `1MB/s`.',
    BAD_TIMING:
      'The election timeout is out of range, less than twice the heartbeat, or too short for the delay between zones.',
    BAD_URL: 'The URL of a Redis server is invalid.',
    BAD_WEIGHT:
      'The weight of a node is not a number within its range, or was given to a cluster without shards.',
    BAD_ZONES: 'A list of zones cannot be read, or a zone has or would have no node.',
    BAD_ZONE_DELAY: 'A delay between zones cannot be read, is out of range, or lacks two zones.',
    CLUSTER_DIFFERS: 'The existing cluster cannot get a setting that was asked for; the hint has the remedy.',
    CLUSTER_NOT_NAMED:
      'The config file is missing or belongs to another user, so name the cluster with `--cluster`.',
    DAMAGED_RUN: 'A file in the report of a torture run has a damaged line.',
    DELAY_TOO_LONG: 'A delay exceeds the maximum; a number without a unit means seconds.',
    DIFFERENT_HASH: 'Two rings cannot be compared, because they use different hash functions.',
    DUPLICATE_NODE: 'A ring would have two nodes with the same name.',
    ENGINE_TWICE: '`compare` was given the same engine twice.',
    IN_TRANSACTION:
      'A command of conclave was typed between `MULTI` and `EXEC`, where only Redis commands work.',
    KEY_TOO_LONG: 'A line of keys for `ring lookup -` is too long.',
    LINE_TOO_LONG: 'A line of a script or a schedule is too long, or has too many words or flags.',
    MALFORMED_ACCEPTED: 'The file of accepted findings is not valid JSON of the expected form.',
    MALFORMED_ADAPTER_MESSAGE: 'The adapter of a test runner sent `explore` a message that it cannot read.',
    MALFORMED_PLAN: 'The file is not a valid plan of the simulator.',
    MALFORMED_RING: 'The file or value is not a valid description of a ring.',
    MISSING_ARGUMENT: 'A fault lacks an argument that it needs.',
    MISSING_OPTION: 'A fault lacks an option that it needs.',
    NEEDS_TERMINAL: 'The command needs the whole terminal, which it cannot have here; run it in a shell.',
    NODE_IN_TWO_GROUPS: 'A partition names the same node in two groups.',
    NOT_A_BACKUP: 'The file is not a backup of conclave.',
    NOT_A_HISTORY:
      'The file is not text in lines of a permitted length, so it cannot be an operation history.',
    NOT_A_READ: 'The effect `stale-read` was given a command that does not only read keys.',
    NOT_A_RUN: 'The folder is not the report of a torture run.',
    NOT_A_WRITE: 'A fault that loses a write was given a command that writes nothing.',
    NOT_HERE:
      'The command cannot work in this place, such as an endless reply where one is expected, or `bench` after `SELECT`.',
    NOT_TRACEABLE: '`trace` was given a command that neither reads nor writes keys.',
    NO_CHANGE: '`ring diff` was given no change to the ring.',
    NO_COMMAND: 'A line of the REPL has a repeat count, but no command.',
    NO_DELAY: 'A fault that delays something lacks the time.',
    NO_FAULT:
      'A line of a schedule has a time but no step, or a check would run without any fault of its schedule.',
    NO_LINK: 'A fault of links has the same node as its only sender and receiver.',
    NO_NODES: 'The ring has no nodes, or the change would leave none.',
    NO_PROJECT: '`trust` or `--project` needs a config file, and there is none that conclave may use.',
    NO_RUN: 'There is no saved torture run.',
    NO_STANDARD_INPUT:
      'The command should read standard input, but that is not available or not of a kind that it can use.',
    NO_SUCH_FILE: 'An input file does not exist or cannot be read.',
    NO_TIMELINE: 'The torture run has no timeline; `torture recheck` creates it.',
    NO_VALUE: 'An option of a fault lacks its value.',
    ONE_GROUP: 'A partition has all nodes in one group, so it would cut nothing.',
    ONE_NODE_ONLY: 'The command needs exactly one node, and the selector does not name exactly one.',
    PASSWORD_IN_ARGUMENT:
      'The name of an etcd user has a colon, as if a password followed; use `--password-file`.',
    PLAN_TOO_NEW: 'A later release of conclave wrote the plan of the simulator.',
    RDB_FILE: 'The data file is an RDB file, which only Redis can read; the hint shows how to move its keys.',
    RING_TOO_NEW: 'A later release of conclave wrote the file of the ring.',
    RUN_TOO_NEW: 'A later release of conclave wrote the report of the torture run.',
    SAME_CLUSTER: 'The source and the target of a `move` are the same.',
    SCHEDULE_TOO_LONG: 'A schedule has, or would get, too many steps.',
    TOO_FEW_NODES: 'The cluster has too few nodes for this fault or preset.',
    TOO_MANY_NODES: 'The cluster would have more nodes than the maximum.',
    TOO_MANY_OPERATIONS:
      'At this rate and duration, the history of a torture run would be too long to check.',
    TOO_MANY_TOKENS: 'The weights and virtual nodes would give the ring too many tokens.',
    TOO_MANY_WORDS: 'The effect of a fault was given a value, but takes none.',
    TOO_MUCH_AT_ONCE: 'The clients, pipeline and value size of `bench` add up to too much data at once.',
    TOO_SHORT: 'No random fault of this seed fits into the given time.',
    UNBALANCED_QUOTES: 'A quote is not closed, or is closed in the middle of a word.',
    UNEXPECTED_ARGUMENT:
      'A fault or a step of a schedule was given an argument or option that it does not take.',
    UNKNOWN_BUG: 'There is no planted bug with this name; `sim bugs` lists them.',
    UNKNOWN_CLUSTER: 'There is no cluster with this name, or the project has none yet.',
    UNKNOWN_ENGINE: '`compare` was given a name that is not an engine.',
    UNKNOWN_FAULT: 'There is no such fault, or this kind cannot be used here.',
    UNKNOWN_FLAG: 'The command has no such flag.',
    UNKNOWN_HASH: 'There is no hash function with this name.',
    UNKNOWN_NODE: 'The cluster or the ring has no node with this name.',
    UNKNOWN_OPTION: 'A fault, or a method of the library, has no such option.',
    UNKNOWN_SCENARIO: 'There is neither a scenario nor a file with this name.',
    UNKNOWN_SETTING: 'There is no setting with this name.',
    UNKNOWN_SHARD: 'The value names no shard of the cluster.',
    UNKNOWN_ZONE: 'The cluster has no zone with this name.',
    USAGE:
      'The arguments or flags are missing, invalid or contradictory, in a way that has no more specific code.',
    WEIGHTS_UNSUPPORTED: 'Jump hash was given a node with a weight.',
  },
  '1 or 2': {
    BAD_ADDRESS:
      'An address is malformed, or the endpoint should listen on one that this machine does not have.',
    BAD_CERTIFICATE: 'A certificate or key cannot be read or used, or a TLS connection failed.',
    CONFIRMATION_NEEDED:
      'The command needs a confirmation that it cannot ask for; the hint says how to give it.',
    DAMAGED_FILE: "One of conclave's own files, such as the settings or the record of a cluster, is damaged.",
    FILE_FAILED:
      'A file that you named, or standard output, cannot be read or written, or the file changed while it was loaded.',
    FILE_NOT_READABLE:
      "A file, such as a ring, the accepted findings or one of conclave's own, cannot be read.",
    FILE_NOT_WRITABLE:
      'The file for `.output` in the REPL, or the temporary file for `edit`, cannot be written.',
    NOT_SUPPORTED: 'This engine or this kind of cluster, such as an attached one, cannot do that.',
    NOT_TEXT: 'An argument, a file or a value is not UTF-8, where text is needed.',
    NO_LEADER: 'The cluster or the shard has no leader at present, or its engine never has one.',
    TOO_LARGE: 'A request, or the value of a lock, exceeds its limit and was not sent.',
    UNKNOWN_COMMAND: 'There is no such command, or it is a command of Redis that conclave lacks.',
    WRONG_ENGINE: 'A planted bug, a setting, or the data in the folder of a node, belongs to another engine.',
  },
  '126': {
    COMMAND_NOT_EXECUTABLE: 'The command that conclave should run cannot be executed.',
  },
  '127': {
    COMMAND_NOT_FOUND: 'The command that conclave should run does not exist.',
  },
  varies: {
    COMMAND_FAILED:
      'The command that `watch` runs for a change has failed, and conclave exits with its code.',
    INTERRUPTED:
      'Ctrl-C or another signal ended the command, which exits with 128 plus the number of the signal.',
  },
  none: {
    BAD_KEY: 'In the library, a key for a ring is neither a string nor a `Uint8Array`.',
    BAD_SETTINGS_FILE:
      'A `.env` or Compose file of the project cannot be read; conclave says so and continues without its variables.',
    CLIENT_CLOSED: 'In the library, a client was used after it was closed.',
    CLOSED: 'The dashboard, or a reader of the key history, was closed before it could send a request.',
    CLUSTER_STOPPED: 'In the library, a cluster was used after it was stopped.',
    RELEASE_UNCONFIRMED:
      'The cluster did not confirm the release of a lock, which may stay held until its lease runs out.',
  },
};
