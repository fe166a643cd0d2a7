/**
 * The crash harness, {@code belay crash}. It injects real faults into real processes and checks that no acknowledged append is
 * lost. The simulator explores more schedules; this harness tests what the simulator has to assume about processes, disks and
 * networks. Start reading at {@code CrashRun} and {@code Round}.
 * <p>
 * <b>A pair</b> of nodes is used for four to ten rounds. Each pair gets a random {@code Layout}: where the media drivers run,
 * which node owns which market, the file system and write mode, and whether an owner may run degraded (W=1). Journal files are
 * small so that they roll, and timeouts are short so that faults outlast them.
 * <p>
 * <b>A round</b> injects one to six faults, sequentially or concurrently, some while the pair is still recovering or starting.
 * After each fault, and before any repair, every append that was acknowledged at W=2 must be in both journals. Dead processes are
 * then restarted and trading continues. At the end of the round every market must be at W=2 and every trading process must
 * receive acknowledgements, either within a minute or after trading is paused ({@code LIVE ONLY AT REST}). A wait fails when the
 * awaited work stops making progress ({@code ProgressWatch}). The last round of a pair checks both journals from their first
 * byte.
 * <p>
 * <b>Invariants</b> ({@code HistoryCheck}, {@code QuorumCheck}):
 * <ul>
 * <li>every acknowledged append is in the log exactly once, with its client, sequence, bytes, epoch and timestamp;</li>
 * <li>txids have no gaps, each client's appends keep their order, and timestamps increase;</li>
 * <li>the log contains no refused append, and no append that was never sent;</li>
 * <li>both journals are equal, frame by frame and according to {@code belay diff}, and pass {@code belay verify};</li>
 * <li>a reader, which is also killed and paused, receives every frame in order and identical to the journals;</li>
 * <li>no append is acknowledged while a required replica cannot have stored it, or at W=1 outside an epoch with W=1;</li>
 * <li>a node exits on its own only with an exit status that gives the reason, and always exits after a failed fsync.</li>
 * </ul> When both nodes lose power, or the only node that has an append does, only acknowledgements received before the first
 * file system stopped are checked: an fsync that returns while its file system is shutting down may falsely report success.
 * <p>
 * <b>The checks are themselves tested.</b> {@code HistoryCheckTest} corrupts a valid history in each of these ways. Each of the
 * following bugs, planted in Belay, was detected within a few rounds: an fsync that returns early, an ignored fsync error, an
 * owner that counts only its own replica, a retried append that is stored twice, and timestamps that follow the wall clock.
 * Repeat that experiment after changing a check.
 * <p>
 * <b>{@code belay crash kv}</b> simulates power loss under the file of a key-value store, without nodes; see {@code KvPowerCuts}.
 * <p>
 * <b>Requirements.</b> Power cuts and full disks need root, loop devices, {@code mkfs.ext4} and {@code perl}. Failing or slow
 * disks and clock jumps need a C compiler, which builds a preloaded library that is controlled through shared memory. Network
 * partitions need root, {@code ip} and {@code nsenter}; lossy links also need {@code nft}. Faults whose requirements are missing
 * are skipped and listed by name. A {@code kill -9} of the harness itself leaves mounts and namespaces behind.
 */
package io.belay.crash;
