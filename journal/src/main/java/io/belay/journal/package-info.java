/**
 * The journal: the single append-only log in which a node stores the entries of all its markets. This package is the API for
 * programs that embed a journal or read its files, and for snapshots.
 * <h2>Where to begin</h2>
 * <ul>
 * <li>To write a journal, open a {@link io.belay.journal.ChronicleJournal} with a {@link io.belay.journal.JournalConfig}.
 *     {@link io.belay.journal.Journal} is its interface, and {@link io.belay.journal.MemoryJournal} is an in-memory
 *     implementation for tests.</li>
 * <li>To read a journal from a tool or another process, use {@link io.belay.journal.JournalFiles}, which also describes the
 *     directory layout.</li>
 * <li>{@link io.belay.journal.Markets} is the state derived from the entries: for each market its last position and txid, its
 *     epochs ({@link io.belay.journal.EpochChain}) and its deduplication table ({@link io.belay.journal.ClientWindows}). This
 *     state depends only on the entries and their order, so it is the same on both replicas and after every restart.</li>
 * <li>{@link io.belay.journal.SnapshotStore} stores an application's state as of a frame. {@link io.belay.journal.SnapshotFiles}
 *     reads snapshots from another process.</li>
 * </ul>
 * <h2>Terms</h2>
 * <ul>
 * <li>An <i>entry</i> is one SBE message in the log: either a <i>frame</i>, which carries a client's payload, or a control
 *     entry.</li>
 * <li>The <i>sequence</i> numbers all entries of one journal, and is local to that journal. The <i>position</i> numbers the
 *     entries of one market and the <i>txid</i> its frames; both are the same on every replica.</li>
 * <li>Replication never truncates a journal. When a replica has to discard the end of a market's log, it appends an entry that
 *     <i>supersedes</i> it. Entries that are not superseded are <i>live</i>.</li>
 * <li>A <i>cycle</i> is one file of the journal. A finished file is <i>sealed</i> once its summary has been written.</li>
 * <li>In this package, <i>durable</i> means fsynced on the local disk. An entry is <i>committed</i> only when W replicas have
 *     fsynced it.</li>
 * </ul>
 * <h2>Use of Chronicle Queue</h2>
 * <p>
 * The cycle files have the format of Chronicle Queue, so a Chronicle tailer can read them. By default Belay uses only that format
 * and writes the files itself. Chronicle's appender is used only with {@link io.belay.journal.WriteMode#QUEUE}. In both modes,
 * fsync, checksums, reading and recovery are Belay's own code, and the Chronicle Queue library must be on the class path.
 * <h2>JVM options</h2>
 * <p>
 * Reading, and writing in the default mode, need {@code --add-opens=java.base/jdk.internal.misc=ALL-UNNAMED}. Chronicle's
 * appender needs further options of its own.
 * <h2>Packages</h2>
 * <p>
 * Each package may use only those above it in this table.
 * <table>
 * <caption>Packages of the journal module</caption>
 * <tr><th>Package</th><th>Responsibility</th></tr>
 * <tr><td>{@code disk}</td><td>low-level file I/O and fsync</td></tr>
 * <tr><td>this package</td><td>shared types: entries, market histories, snapshots, exceptions</td></tr>
 * <tr><td>{@code cycle}</td><td>the journal's files and how they are read</td></tr>
 * <tr><td>{@code chronicle}</td><td>writing, opening, recovery and housekeeping</td></tr>
 * <tr><td>{@code snapshot}</td><td>snapshot files; uses neither {@code cycle} nor {@code chronicle}</td></tr>
 * <tr><td>{@code tools}</td><td>reading and verifying files, and replay targets; does not use {@code chronicle}</td></tr>
 * </table>
 * <p>
 * Released programs refer to the public types of this package by name, so some types stay here although they logically belong to
 * a package further down: for example {@code ChronicleJournal} to {@code chronicle}, {@code JournalFiles} to {@code cycle}, and
 * {@code FileSnapshotStore} to {@code snapshot}. {@code PackageCycles} lists these types, and the build rejects imports that
 * violate the order. Put a new type into the package to which it logically belongs.
 */
package io.belay.journal;
