package io.belay.simulator;

/**
 * Scripted counterexamples to replication rules, for situations that random runs rarely reach. Each scenario satisfies every
 * property as long as the product follows its rule.
 */
enum Scenario
{
    /**
     * R1: an owner that ran at W=1 has passed the degraded-mode permit to its standby, and has forgotten that after a restart.
     */
    ALONE_WITHOUT_THE_RIGHT(SimScript::runDegradedWithoutPermit),
    /** R1: the owner crashes, and no operator intervenes. */
    OWNER_DIES_UNATTENDED(Mix.HEIRS, SimScript::dieUnattended),
    /** R20: the owner and the standby shut down gracefully in turn; the remaining node continues before the other has exited. */
    TOLD_TO_STOP_IN_TURN(Mix.RESTARTS, SimScript::leaveInTurn),
    /** R1: the owner and the standby crash in turn, and the survivor continues at W=1. */
    EITHER_DIES_UNATTENDED(Mix.ARBITER, SimScript::dieInTurn),
    /** R1: a node rejoins a node that runs at W=1, and crashes before they have started an epoch with W=2. */
    DIES_WHILE_IT_COMES_BACK(Mix.ARBITER, SimScript::dieWhileItComesBack),
    /** R1: the standby fails permanently, a third node replaces it, and then the owner fails too. */
    ALL_BUT_ONE_DIE_UNATTENDED(Mix.SPARES, SimScript::dieOneAfterTheOther),
    /** R5: the standby's disk was replaced and is half resynchronised when the owner crashes; the standby is promoted. */
    PROMOTED_HALF_FILLED(SimScript::promoteHalfFilled),
    /** R5: the owner's disk is lost while the standby is still being resynchronised. */
    LOST_BEFORE_IT_WAS_FILLED(Mix.THREE_NODES, SimScript::loseBeforeItWasFilled),
    /** R5: two disks are lost in turn; both nodes restart together while a third node has the market. */
    BOTH_EMPTIED_BESIDE_A_HOLDER(Mix.THREE_NODES, SimScript::emptyBothBesideAHolder),
    /** R5: the disk is replaced on a node that owns a market only through a promotion. */
    EMPTIED_WHERE_IT_WAS_PROMOTED(Mix.THREE_NODES, SimScript::emptyWhereItWasPromoted),
    /** R5: during a hand-over, the target node's disk is replaced before it takes the market. */
    HANDED_TO_AN_EMPTY_DISK(SimScript::handToAnEmptyDisk),
    /** R6: a standby takes over at W=1; the old owner, unaware of this, is promoted by force; then both nodes run. */
    PROMOTED_BESIDE_A_SURVIVOR(SimScript::promoteBesideASurvivor),
    /** R7: a replica with an uncommitted tail returns after the owner has trimmed that replica's last epoch. */
    RETURNS_AFTER_A_TRIM(Mix.SNAPSHOTS, (script) -> script.trimming().returnWithAnUncommittedTail()),
    /** R7: the same in a market that has had no frame since. */
    RETURNS_AFTER_A_TRIM_WHILE_IDLE(Mix.SNAPSHOTS, (script) -> script.trimming().returnToAnIdleMarket()),
    /** R7: the owner's disk is restored from a copy that ends in an epoch which the standby has since trimmed. */
    OWNER_RESTORED_BEFORE_A_TRIM(Mix.SNAPSHOTS, (script) -> script.trimming().restoreOwner()),
    /** R9: the standby acknowledges before the owner's disk does, and restarts with an empty disk. */
    EMPTIED_AFTER_ITS_ACK(SimScript::countAnEmptiedDisk),
    /** R9: the standby's disk loses acknowledged entries, and their ack arrives in the owner's next epoch. */
    SHORTENED_AFTER_ITS_ACK(SimScript::countALateAck),
    /** R9: the standby's disk is a copy of the owner's. */
    COPIED_DISK(SimScript::copyDisk),
    /** R11: while a market runs at W=1, the standby catches up and stores an entry before the owner's disk does. */
    CAUGHT_UP_BEFORE_THE_OWNER(SimScript::catchUpBeforeTheOwner),
    /** R12: the old owner has an uncommitted frame, and learns that a different frame with the same txid was committed. */
    COMMITTED_ELSEWHERE(SimScript::commitElsewhere),
    /** R15: a client restarts and retries an append that is on only one disk so far. */
    REPEATED_TOO_EARLY(SimScript::repeatTooEarly),
    /** R15: an append is lost with the owner's unsynced tail, and is later retried at the same owner. */
    REPEATED_AFTER_ITS_DEATH(SimScript::repeatAfterItsDeath),
    /** R15: an append is lost with its owner, a later append reaches the next owner, and then the first is retried. */
    REPEATED_BEHIND_A_LATER_ONE(SimScript::repeatBehindALaterOne),
    /** R16: an append is lost with its node, and the process that its sender was replacing uses the same sequence first. */
    SEQUENCE_TAKEN_BY_ANOTHER_PROCESS(SimScript::takeTheSequenceOfAnother),
    /** R17: the standby refuses the retry of an append that it has already stored, and is then promoted. */
    REFUSED_AND_COMMITTED(SimScript::refuseAndCommit),
    /** R19: a market is handed over while appends are in flight; none is lost, and all are acknowledged. */
    HANDED_OVER_IN_FLIGHT(SimScript::handOverInFlight),
    /** R20: a new standby is assigned while the old one, which has the degraded-mode permit, is unreachable. */
    ASSIGNED_BEHIND_ITS_BACK(Mix.THREE_NODES, SimScript::assignBehindItsBack),
    /** R1: a standby is assigned at a deposed owner that has just restarted, and does not yet know its journal's id. */
    ASSIGNED_WHILE_OPENING(Mix.SPARES, SimScript::assignWhileOpening),
    /** FED: one market has no quorum, while another market of its owner has. */
    FOLLOWER_OF_A_STALLED_MARKET(Mix.FOLLOWERS_SITES, (script) -> script.followers().stallOneMarket()),
    /** S5: the owner and the standby die while the follower lacks acknowledged frames. */
    FOLLOWER_SURVIVES_ALONE(Mix.FOLLOWERS_SITES, (script) -> script.followers().loseBothReplicas()),
    /** S6: entries from the previous owner reach a follower that has just accepted a session. */
    FOLLOWER_GETS_LATE_ENTRIES(Mix.FOLLOWERS_SITES, (script) -> script.followers().deliverEntriesLate()),
    /** S1: an owner returns after a forced promotion, with an acknowledged frame that its log does not show as committed. */
    FOLLOWER_HAS_A_LOST_FRAME(Mix.FOLLOWERS_SNAPSHOTS, (script) -> script.followers().returnWithLostFrames(1, false)),
    /** S1: the same after the new owner has deleted its first entries. */
    FOLLOWER_HAS_A_LOST_FRAME_BEYOND_RETENTION(
        Mix.FOLLOWERS_SNAPSHOTS, (script) -> script.followers().returnWithLostFrames(1, true)),
    /** S1: the same with frames that its log shows as committed, so that it rejects the snapshot. */
    FOLLOWER_REJECTS_A_SNAPSHOT(Mix.FOLLOWERS_SNAPSHOTS, (script) -> script.followers().returnWithLostFrames(3, true)),
    /** S1: an owner returns after a forced promotion, with an established epoch that has no frames. */
    FOLLOWER_HAS_A_LOST_EPOCH(Mix.FOLLOWERS_SNAPSHOTS, (script) -> script.followers().returnWithLostFrames(0, false)),
    /** TWO_DISKS: with a minimum W of 2, an owner is left alone with a frame that only it has, and the client retries. */
    ALONE_BELOW_THE_MINIMUM_W(Mix.FOLLOWERS, (script) -> script.followers().retryOnOneDisk()),
    /** ALIVE: an owner with a new disk hears from a follower that is behind, and only later from its standby. */
    EMPTIED_OWNER_BESIDE_A_FOLLOWER(Mix.FOLLOWERS_LOST_DISKS, (script) -> script.followers().emptyTheOwner()),
    /** S5: an owner with a new disk is offered a snapshot by a former standby, while its last standby is down. */
    EMPTIED_OWNER_BESIDE_AN_OLD_SNAPSHOT(
        Mix.FOLLOWERS_SNAPSHOTS, (script) -> script.followers().emptyTheOwnerBesideAnOldSnapshot(false)),
    /** S5: the same, but the former standby has become a follower. */
    EMPTIED_OWNER_BESIDE_A_FOLLOWERS_SNAPSHOT(
        Mix.FOLLOWERS_SNAPSHOTS, (script) -> script.followers().emptyTheOwnerBesideAnOldSnapshot(true)),
    /** S5: the owner and the standby both have new disks. */
    EMPTIED_REPLICAS_BESIDE_A_FOLLOWER(Mix.FOLLOWERS_LOST_DISKS, (script) -> script.followers().emptyBothReplicas()),
    /** R21: the old pair has run throughout a forced promotion, and is reconnected. */
    OLD_SITE_RETURNS_FROM_A_PARTITION(Mix.FOUR_NODES, (script) -> script.fencing().returnFromAPartition()),
    /** R21: the promoted node has died, and the old pair restarts without its fences. */
    OLD_SITE_RETURNS_TWICE(Mix.FOUR_NODES, (script) -> script.fencing().returnTwice()),
    /** R21: the disks of the fenced pair are replaced. */
    OLD_SITE_RETURNS_EMPTY(Mix.FOUR_NODES, (script) -> script.fencing().returnWithEmptyDisks()),
    /** R22: the new site reaches only the old standby. */
    OLD_STANDBY_IS_FENCED_FIRST(Mix.FOUR_NODES, (script) -> script.fencing().fenceOnlyTheStandby()),
    /** R22: the fenced pair restarts while the new site is unreachable. */
    OLD_SITE_RESTARTS_FENCED(Mix.FOUR_NODES, (script) -> script.fencing().restartWhileFenced()),
    /** R22: after two forced promotions at the new site, a third is at the fenced one. */
    OLD_SITE_IS_FORCED_AGAIN(Mix.FOUR_NODES, (script) -> script.fencing().forceTheOldSiteAgain()),
    /** R22: each side of a partition has a forced promotion. */
    TWO_NODES_ARE_FORCED_AT_ONCE(Mix.FOUR_NODES, (script) -> script.fencing().forceTwoNodesAtOnce()),
    /** R22: a former owner continues with a wiped standby and an accepted loss, and then meets the pair that has replaced it. */
    REPLACED_OWNER_ACCEPTS_THE_LOSS(Mix.FOUR_NODES, (script) -> script.fencing().continueAtAReplacedOwner()),
    /** R22: a pair meets a node that was promoted by force with an empty log. */
    FORCED_ON_AN_EMPTY_NODE(Mix.FOUR_NODES, (script) -> script.fencing().meetALogOfUnknownOrigin()),
    /** R22: a pair meets the nodes of another cluster, which has had a forced promotion. */
    FORCED_IN_ANOTHER_CLUSTER(Mix.FOUR_NODES, (script) -> script.fencing().meetAnotherCluster()),
    /** R23: the old pair restarts, and the new site responds after 300 ms. */
    OLD_SITE_RESTARTS_ON_A_SLOW_LINK(Mix.FOUR_NODES, (script) -> script.fencing().restartBesideASlowLink()),
    /** R23: an owner restarts while both spares are down, and again while they run. */
    RESTART_WITHOUT_THE_SPARES(Mix.FOUR_NODES, (script) -> script.fencing().restartWithoutTheSpares()),
    /** FENCED: a follower is to be promoted while the owner, and then the standby, responds. */
    FOLLOWER_FORCED_BESIDE_A_REPLICA(Mix.FOLLOWERS_SITES, (script) -> script.fencing().promoteFollowerBesideAReplica()),
    /** FENCED: with w.min=2, the follower is promoted, and both replicas return with one more frame. */
    FOLLOWER_FORCED_AT_MINIMUM_W(Mix.FOLLOWERS, (script) -> script.fencing().promoteFollowerAtMinimumW()),
    /** S1: under load, the old owner is killed at each step of a site switch in turn. */
    SITE_SWITCH_WITH_KILLS(Mix.FOLLOWERS_SITES, (script) -> script.sites().switchWithKills()),
    /** FENCED: a site is promoted at an earlier point, and the old one returns, rejoins and gets its markets back. */
    SITE_PROMOTED_AND_OLD_SITE_RETURNS(Mix.FOLLOWERS_SITES, (script) -> script.sites().promoteAndReturn()),
    /** FENCED: a site is lost during a switch, and its follower is to be promoted while the standby responds. */
    SITE_PROMOTED_BESIDE_THE_STANDBY(Mix.FOLLOWERS_SITES, (script) -> script.sites().promoteBesideTheStandby()),
    /** GOES_ON: the truncation for a site promotion leaves a follower ahead that responds late. */
    SITE_PROMOTED_BESIDE_A_SLOW_FOLLOWER(Mix.FOLLOWERS_SITES, (script) -> script.sites().promoteBesideASlowFollower()),
    /** FOLLOWED: a site promotion is killed after its truncation, and the old site returns. */
    SITE_PROMOTION_KILLED_HALF_WAY(Mix.FOLLOWERS_SITES, (script) -> script.sites().truncateAndFollowAgain()),
    /** S1: a rejoin fails because the owner is lost, which then returns. */
    REJOIN_LOSES_ITS_OWNER(Mix.FOLLOWERS_SITES, (script) -> script.sites().rejoinWithoutAnOwner()),
    /** FOLLOWED: a site's only node needs a returning node as its standby, which has had further epochs. */
    REJOIN_AS_THE_STANDBY(Mix.FOLLOWERS, (script) -> script.sites().rejoinAsTheStandby()),
    /** ALIVE: the standby's disk is replaced while the owner cannot read a frame that precedes a snapshot. */
    DAMAGED_FRAME_AT_THE_OWNER(Mix.SNAPSHOTS, (script) -> script.damage().loseFrameBeforeSnapshot(SimWorld.ALPHA)),
    /** ALIVE: the same with the roles exchanged. */
    DAMAGED_FRAME_AT_THE_STANDBY(Mix.SNAPSHOTS, (script) -> script.damage().loseFrameBeforeSnapshot(SimWorld.BETA)),
    /** ALIVE: the standby's disk is replaced while the owner cannot read a control entry, and there is no snapshot. */
    DAMAGED_CONTROL_ENTRY_AT_THE_OWNER(Mix.SNAPSHOTS, (script) -> script.damage().loseControlEntry(SimWorld.ALPHA)),
    /** ALIVE: the same with the roles exchanged. */
    DAMAGED_CONTROL_ENTRY_AT_THE_STANDBY(Mix.SNAPSHOTS, (script) -> script.damage().loseControlEntry(SimWorld.BETA)),
    /** ALIVE: the only copy of a frame is unreadable, and there is no snapshot. Only that market stops. */
    DAMAGED_FRAME_WITHOUT_A_SNAPSHOT(Mix.SNAPSHOTS, (script) -> script.damage().loseFrameWithoutSnapshot()),
    /** RESTORED: the page cache hides bad sectors, and the power is cut at each step of their repair. */
    INTERRUPTED_FILE_REPAIR(SimScript::repairFile),
    /** S1, S8: the power is cut while retired files are overwritten. */
    TORN_WRITE_IN_A_REUSED_FILE(SimScript::reuseFiles),
    /** LEASED: the standby is promoted in a partition. Its clock is as fast, and the owner's as slow, as leases allow. */
    LEASE_PROMOTION_IN_A_PARTITION(Mix.LEASES, (script) -> script.leases().promoteInAPartition()),
    /** LEASED: the standby takes over in a partition, while the owner still reaches the follower. */
    LEASE_BESIDE_A_FOLLOWER(Mix.FOLLOWERS, (script) -> script.leases().failOverBesideAFollower()),
    /** LEASED: the standby restarts in a partition, and is promoted at once. */
    LEASE_STANDBY_RESTARTS(Mix.LEASES, (script) -> script.leases().restartStandby(true)),
    /** LEASED: the same, but the standby's new process has leases disabled. */
    LEASE_STANDBY_RESTARTS_DISABLED(Mix.LEASES, (script) -> script.leases().restartStandby(false)),
    /** LEASED: the owner restarts at once, while readers still see the lease of its previous process. */
    LEASE_OWNER_RESTARTS(Mix.LEASES, (script) -> script.leases().restartOwner()),
    /** LEASED: after a hand-over, the next owner commits before the previous owner has noticed. */
    LEASE_HAND_OVER(Mix.LEASES, (script) -> script.leases().handOver()),
    /** LEASED: the Pass of a cancelled hand-over arrives when the owner has a lease again, and the standby is then promoted. */
    LEASE_LATE_PASS(Mix.LEASES, (script) -> script.leases().deliverPassLate()),
    /** LEASED: the owner and its readers are paused until the standby has taken over. */
    LEASE_OWNER_PAUSED(Mix.LEASES, (script) -> script.leases().pauseOwner()),
    /** LEASED: the owner's machine is suspended, which stops its monotonic clock. */
    LEASE_OWNER_SUSPENDED(Mix.LEASES, (script) -> script.leases().suspendOwner()),
    /** LEASED: the owner's wall clock is set back as a partition begins. */
    LEASE_WALL_CLOCK_SET_BACK(Mix.LEASES, (script) -> script.leases().setWallClockBack()),
    /** LEASED: a grant reaches the owner only after the standby has taken over. */
    LEASE_LATE_GRANT(Mix.LEASES, (script) -> script.leases().deliverGrantLate()),
    /** TIMELY: the owner's wall clock is a year ahead for more than a minute. */
    CLOCK_JUMPS_ALONE(Mix.CLOCKS, (script) -> script.clocks().jumpAlone()),
    /** TIMELY: the wall clocks of all nodes are set forward by an hour. */
    CLOCKS_JUMP_TOGETHER(Mix.CLOCKS, (script) -> script.clocks().jumpTogether()),
    /** TIMELY: the owner starts while its wall clock is a year ahead. */
    CLOCK_WRONG_AT_A_RESTART(Mix.CLOCKS, (script) -> script.clocks().restartWithAWrongClock()),
    /** SETTLED and LASTS: a transaction spans a shard that is a year ahead, and one with a TTL and an open view. */
    SHARD_A_YEAR_AHEAD(Mix.SHARDS_CLOCKS, (script) -> script.shardClocks().transferAfterAYear()),
    /** SETTLED: a scan, a watch and, after a restart, moves span a shard that is an hour ahead. */
    SHARD_AN_HOUR_AHEAD(Mix.SHARDS_CLOCKS, (script) -> script.shardClocks().readAndMoveAfterAnHour()),
    /** SETTLED: a range moves to a shard that is a year behind. */
    SHARD_MOVE_FROM_A_YEAR_AHEAD(Mix.SHARDS_CLOCKS, (script) -> script.shardClocks().moveToAShardThatIsBehind()),
    /** LINEARIZABLE: a read under a lease arrives while the owner's replica is far behind the standby's. */
    STORE_READ_AT_A_LAGGING_REPLICA(Mix.KV, (script) -> script.store().readAtALaggingReplica()),
    /** LASTS: after a failover to a node whose clock is ahead, a command reaches the log before any KvTime frame. */
    STORE_WRITE_FIRST_AFTER_A_FAILOVER(Mix.KV, (script) -> script.store().writeFirstAfterAFailover()),
    /** LASTS: a KvTime frame follows a command with a TTL that its sender has not seen. */
    STORE_TIME_BEHIND_A_TTL(Mix.KV, (script) -> script.store().sendTimeBehindATtl()),
    /** LASTS: in format 5, the owner's clock is set forward by less than a second while no replica notices. */
    STORE_SMALL_CLOCK_STEP(Mix.KV, (script) -> script.store().stepTheClockALittle()),
    /** LASTS: in format 5, the replicas restart after all clocks were set forward. */
    STORE_START_WITH_THE_CLOCK_AHEAD(Mix.KV, (script) -> script.store().startWithTheClockAhead()),
    /** SERIAL: keys that a prepared transaction has read are written and expire, while the primary's clock is ahead. */
    SHARD_WRITES_DURING_A_COMMIT(Mix.SHARDS, (script) -> script.shards().writeDuringACommit()),
    /** FAIR: a key is written while eight clients keep reading it in transactions across shards. */
    SHARD_WRITER_BEHIND_READERS(Mix.SHARDS, (script) -> script.fairness().writeAKeyThatTransactionsRead()),
    /** FAIR: the same with batches that have a condition on the key, and do not read it. */
    SHARD_WRITER_BEHIND_CONDITIONS(Mix.SHARDS, (script) -> script.fairness().writeAKeyThatBatchesExpect()),
    /** FAIR: transactions within and across shards read keys that blocking and pipelining clients keep writing. */
    SHARD_TRANSACTIONS_BESIDE_WRITERS(Mix.SHARDS, (script) -> script.fairness().transactBesideWriters()),
    /** FAIR: the same for read-only transactions. */
    SHARD_READS_BESIDE_WRITERS(Mix.SHARDS, (script) -> script.fairness().readBesideWriters()),
    /** FAIR: eight clients read and write the same key, some with further keys, and in opposite orders. */
    SHARD_TRANSACTIONS_ON_ONE_KEY(Mix.SHARDS, (script) -> script.fairness().transactBesideTransactions()),
    /** FAIR: a client dies while it has reserved a key that others read and write. */
    SHARD_DEATH_WITH_A_RESERVATION(Mix.SHARDS, (script) -> script.fairness().dieWithAReservation()),
    /** SNAPSHOT: a get, a view and a watch meet the lock of a transaction that has committed. */
    SHARD_READS_BEFORE_A_RESOLVE(Mix.SHARDS, (script) -> script.shards().readBeforeAResolve()),
    /** SERIAL: reads and a commit begin at a shard whose clock is behind. */
    SHARD_BEHIND_ANOTHER(Mix.SHARDS, (script) -> script.shards().useAShardThatIsBehind()),
    /** WATCHED: a shard whose clock is behind gets a write just after a watch has begun. */
    SHARD_WATCHED_WHILE_BEHIND(Mix.SHARDS, (script) -> script.shards().watchAShardThatIsBehind()),
    /** PINNED: a range leaves a shard whose clock was behind the pinned timestamp. */
    SHARD_PINNED_RANGE_MOVES(Mix.SHARDS, (script) -> script.shards().moveAPinnedRange()),
    /** SEEN: a client resends a command to one shard, and then reads another whose clock is behind. */
    SHARD_RESEND_AHEAD(Mix.SHARDS, (script) -> script.shards().resendToAShardThatIsAhead()),
    /** LASTS: timestamps jump at a restart, and the first frame is from a client that has seen the raised clock of the shard. */
    SHARD_RESTART_AFTER_A_RAISE(Mix.SHARDS, (script) -> script.shards().restartAfterARaise()),
    /** ATOMIC: a client stalls before its commit until a lock resolver has aborted the transaction. */
    SHARD_COMMIT_AFTER_THE_ABORT(Mix.SHARDS, (script) -> script.shards().commitAfterTheAbort()),
    /** ATOMIC: a client dies after its commit, and the primary compacts before a lock resolver asks it. */
    SHARD_COMPACTION_BEFORE_A_RESOLVE(Mix.SHARDS, (script) -> script.shards().compactBeforeAResolve()),
    /** OWNED: a watched range is written before and after its fence, and moves to a shard whose clock is behind. */
    SHARD_WRITES_DURING_A_MOVE(Mix.SHARDS, (script) -> script.shards().writeDuringAMove()),
    /** SERIAL: a range is moved and written while a prepared transaction has read it. */
    SHARD_MOVE_OF_A_READ_KEY(Mix.SHARDS, (script) -> script.shards().moveAKeyThatWasRead()),
    /** ORDERED: a transaction and pipelined batches reach the source of a move that has ended. */
    SHARD_OUTDATED_ROUTES(Mix.SHARDS, (script) -> script.shards().useOutdatedRoutes()),
    /** LINEARIZABLE: a get reaches a source whose last frame is the RELEASE, after a write at the destination. */
    SHARD_READ_AFTER_THE_RELEASE(Mix.SHARDS, (script) -> script.shards().readAtTheSourceAfterTheRelease()),
    /** CUT: the backups of the markets end at different frames, among transactions and moves with skewed clocks. */
    SHARD_REBUILDS(Mix.SHARDS, (script) -> script.shards().rebuildDuringTransfersAndMoves()),
    /** SETTLED: a range moves to a shard that has failed over, and a client still uses the replica of the former owner. */
    SHARD_MOVE_AFTER_A_FAILOVER(Mix.SHARDS_SPARES, (script) -> script.shards().moveToAShardThatHasFailedOver()),
    /** SETTLED: the same for a shard other than the first, whose new owner does not announce the move. */
    SHARD_MOVE_AFTER_A_LATER_SHARDS_FAILOVER(Mix.SHARDS_SPARES, (script) -> script.shards().moveToALaterShardThatHasFailedOver()),
    /** SETTLED and ORDERED: pipelined requests follow a batch that waits for a stalled shard. */
    SHARD_STALLS(Mix.SHARDS, (script) -> script.shards().passAStalledShard()),
    /** ORDERED: a batch waits in its client for almost half a second, and then as long for a lock. */
    SHARD_BATCH_QUEUES(Mix.SHARDS, (script) -> script.shards().queueBehindShortLocks()),
    /** SETTLED: a client polls less often than a lock lasts. */
    SHARD_CLIENT_POLLS_RARELY(Mix.SHARDS, (script) -> script.shards().pollRarely()),
    /** SEEN: possibly stale reads begin at a shard that is idle. */
    SHARD_IDLE_BESIDE_ANOTHER(Mix.SHARDS, (script) -> script.shards().readAppliedAtAnIdleShard()),
    /** SETTLED: possibly stale reads of an idle shard, while another shard has no owner or does not respond. */
    SHARD_IDLE_BESIDE_A_STALLED_ONE(Mix.SHARDS, (script) -> script.shards().readAppliedBesideAStalledShard()),
    /** OWNED: a mover dies between the RELEASE and the ACQUIRE. */
    SHARD_MOVER_DIES_AFTER_THE_RELEASE(Mix.SHARDS, (script) -> script.shards().dieAfterTheRelease()),
    /** OWNED: a mover sends its RELEASE after another mover has cancelled the transfer. */
    SHARD_SLOW_MOVER(Mix.SHARDS, (script) -> script.shards().continueAfterATakeover()),
    /** LISTED: the standby's fsync of a new record takes longer than the start of an epoch. */
    MARKET_CREATED_WITH_A_SLOW_STANDBY(Mix.MARKETS, (script) -> script.markets().createWithASlowStandby()),
    /** PLACED: the owner dies once it has stored a record, and restarts with another default placement. */
    MARKET_DEFAULTS_EDITED(Mix.MARKETS, (script) -> script.markets().editDefaultsDuringACreation()),
    /** PLACED: two nodes create the same name at once, each as its owner. */
    MARKET_CREATED_TWICE(Mix.MARKETS, (script) -> script.markets().createAtTwoNodes()),
    /** FINAL: the record of a close overtakes a frame. */
    MARKET_CLOSED_DURING_AN_APPEND(Mix.MARKETS, (script) -> script.markets().closeWithAnAppendInFlight()),
    /** FINAL: the standby takes over before it has stored a close. */
    MARKET_CLOSED_WITHOUT_THE_STANDBY(Mix.MARKETS, (script) -> script.markets().closeWithoutTheStandby()),
    /** FINAL: the standby confirms a close after it has taken over and accepted an append. */
    MARKET_CLOSED_AT_A_DEPOSED_OWNER(Mix.MARKETS, (script) -> script.markets().closeAtADeposedOwner()),
    /** FINAL: an emptied owner restores the log of a closed market before it has the list. */
    MARKET_CLOSED_AND_OWNER_EMPTIED(Mix.MARKETS, (script) -> script.markets().replaceTheOwnersDisk()),
    /** FINAL and NEEDED: an emptied standby announces an empty list, and the owner dies before they have merged. */
    MARKET_CLOSED_AND_STANDBY_EMPTIED(Mix.MARKETS, (script) -> script.markets().replaceTheStandbysDisk()),
    /** S9 and FINAL: a stored append is retried after a close, and a new one follows a restart. */
    MARKET_CLOSED_BEFORE_A_RETRY(Mix.MARKETS, (script) -> script.markets().retryAfterAClose()),
    /** GONE: a node misses two deletions, and a name is created again, as in nats-io/nats-server#8413. */
    MARKET_DELETED_WITHOUT_A_NODE(Mix.MARKETS, (script) -> script.markets().deleteWhileANodeIsAway()),
    /** FINAL: a replaced owner asks for the permit of a market that the coordinators have forgotten. */
    MARKET_DELETED_WITHOUT_ITS_OLD_OWNER(
        Mix.MARKETS_FOLLOWERS, (script) -> script.markets().returnAfterADeletion(SimWorld.ALPHA)),
    /** FINAL: the same for a replaced standby. */
    MARKET_DELETED_WITHOUT_ITS_OLD_STANDBY(
        Mix.MARKETS_FOLLOWERS, (script) -> script.markets().returnAfterADeletion(SimWorld.BETA)),
    /** NEEDED: a named reader beside the standby is behind. */
    MARKET_DELETED_BEFORE_A_READER(Mix.MARKETS, (script) -> script.markets().deleteBeforeAReader()),
    /** NEEDED: a follower lacks the last frame. */
    MARKET_DELETED_BEFORE_A_FOLLOWER(Mix.MARKETS_FOLLOWERS, (script) -> script.markets().deleteBeforeAFollower()),
    /** NEEDED: the backup lacks the last frame. */
    MARKET_DELETED_BEFORE_ITS_BACKUP(Mix.MARKETS, (script) -> script.marketUse().deleteBeforeTheBackup()),
    /** NEEDED: a key-value store, file distribution and a state machine use the markets. */
    MARKET_DELETED_UNDER_A_SERVICE(Mix.MARKETS, (script) -> script.settings().deleteTheMarketsOfServices()),
    /** GONE: the cold tier still has the entries of two deleted markets, and the settings still list one of them. */
    MARKET_DELETED_BEFORE_A_REBUILD(Mix.MARKETS, (script) -> script.marketUse().rebuildAfterADeletion()),
    /** S17: a market has its first frames before a reader of all markets learns of it, as in apache/pulsar#7157. */
    MARKET_CREATED_BESIDE_A_READER(Mix.MARKETS, (script) -> script.marketUse().createBesideAReader()),
    /** RELOADED: a file that adds a market is invalid, is cut off, or reuses a node id. */
    RELOAD_OF_INVALID_FILES(Mix.MARKETS, (script) -> script.settings().reloadInvalidFiles());

    private final Mix mix;
    @SuppressWarnings("ImmutableEnumChecker") // A stateless reference to a method of SimScript.
    private final SimScript.Steps play;

    /** Creates a scenario with two nodes, since a third node would replace a dead owner. */
    Scenario(final SimScript.Steps play)
    {
        this(Mix.CHANGES, play);
    }

    Scenario(final Mix mix, final SimScript.Steps play)
    {
        this.mix = mix;
        this.play = play;
    }

    /** Runs the scenario in a world where the standby of the first market may take over at W=1. */
    void play(final Trace trace)
    {
        try (SimWorld world = newWorld(mix, trace))
        {
            new SimScript(world).play(play);
        }
    }

    static SimWorld newWorld(final Mix mix, final Trace trace)
    {
        long seed = 1;
        SimWorld world = new SimWorld(seed, mix, trace);
        while (world.markets().get(0).degrades() && !mix.isArbitrated())
        {
            world = new SimWorld(++seed, mix, trace);
        }

        return world;
    }
}
