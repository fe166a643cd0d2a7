/**
 * The crash harness, {@code belay crash}: real processes under real faults, and the check that nothing acknowledged was lost. The
 * simulator tries more schedules; this tries what a simulator only believes.
 * <p>
 * <b>A pair</b> lives for four to ten rounds. Its {@code Layout} is chosen anew: where drivers run, who owns what, which
 * file system and write mode, whether an owner may go on alone. Journal files are small, so that they roll, and timeouts
 * short, so that faults outlive them.
 * <p>
 * <b>A round</b> has one to six faults, one after the other or at once, some while the pair still recovers or starts. After each,
 * before anything is repaired, every append that was acknowledged on two disks must be in both journals. Then what died is
 * started, and trading goes on. At the end every market must be on two disks, and every trading process get
 * acknowledgements: within a minute, or else after trading is paused ({@code LIVE ONLY AT REST}). A wait fails when the awaited
 * work stops advancing ({@code ProgressWatch}). The last round of a pair checks both journals from their first byte.
 * <p>
 * <b>What is checked</b> ({@code HistoryCheck}, {@code QuorumCheck}):
 * <ul>
 * <li>what was acknowledged is there, with its client, sequence, bytes, epoch and timestamp, and is there once;</li>
 * <li>txids have no gap, a client's appends keep their order, timestamps rise;</li>
 * <li>nothing that was refused is there, nor what nobody sent;</li>
 * <li>both journals are equal, by frames and by {@code belay diff}, and whole by {@code belay verify};</li>
 * <li>a reader that is killed and stopped, too, gets each frame in order, and the same as the journals hold;</li>
 * <li>nothing was acknowledged while the disks that count could not have had it; on one disk only in epochs that say W=1;</li>
 * <li>a node ends by itself only with an exit code that says why, and always after a sync that failed.</li>
 * </ul>
 * When both nodes lose their power, or the only one that holds an append, only what was heard before the first file system
 * stopped counts: a sync that returns while a file system goes down may lie.
 * <p>
 * <b>The check can fail.</b> {@code HistoryCheckTest} spoils a sound history in each of these ways. Belay with a sync that
 * returns early, an error of a sync that is passed over, an owner that counts alone, a repeated append that is stored
 * again, or timestamps that follow the wall clock was found out within a few rounds each. Try that again when a check
 * changes.
 * <p>
 * <b>{@code belay crash kv}</b> cuts the power under the file of a key-value store, without nodes: {@code KvCuts}.
 * <p>
 * <b>Needs:</b> power cuts and full disks: root, loop devices, {@code mkfs.ext4}, {@code perl}. Disks that fail or are
 * slow, clocks that jump: a C compiler, for a library that is preloaded and takes its orders from shared memory. Cut links:
 * root, {@code ip}, {@code nsenter}; lossy ones {@code nft} as well. What is missing is skipped by name. A {@code kill -9}
 * of the harness itself leaves mounts and namespaces behind.
 */
package io.belay.crash;
