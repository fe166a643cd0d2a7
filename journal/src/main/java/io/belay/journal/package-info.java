/**
 * A node's one append-only log, as its users see it, and what the log's entries mean. This module is the only one that
 * knows Chronicle Queue.
 * <p>
 * Where to begin:
 * <ul>
 * <li>{@link io.belay.journal.Journal} is the seam; {@link io.belay.journal.ChronicleJournal} is the real journal and
 * {@link io.belay.journal.MemoryJournal} its twin for tests.</li>
 * <li>{@link io.belay.journal.JournalFiles} describes the directory. It is the way in for tools and for readers in
 * other processes.</li>
 * <li>{@link io.belay.journal.Markets} holds what the entries of each market come to: its last numbers, its epochs
 * ({@link io.belay.journal.EpochChain}) and its clients' last frames ({@link io.belay.journal.ClientWindows}). All of
 * that is a function of the entries in their order, and of nothing else, so both nodes and every later start get the
 * same.</li>
 * <li>{@link io.belay.journal.SnapshotStore} keeps what an application knew after a frame.</li>
 * </ul>
 * The rooms behind this package, each of which may use those before it:
 * <table>
 * <caption>Rooms of the journal</caption>
 * <tr><th>room</th><th>job</th></tr>
 * <tr><td>{@code disk}</td><td>bytes that have to reach a disk</td></tr>
 * <tr><td>this package</td><td>words: entries, histories, snapshots, failures</td></tr>
 * <tr><td>{@code cycle}</td><td>the files of a journal, and how they are read</td></tr>
 * <tr><td>{@code chronicle}</td><td>writing, opening, recovery, housekeeping</td></tr>
 * <tr><td>{@code snapshot}</td><td>the files of snapshots; knows neither {@code cycle} nor {@code chronicle}</td></tr>
 * <tr><td>{@code tools}</td><td>reading and verifying the files, and replay targets; uses only {@code cycle}</td></tr>
 * </table>
 * Programs of 0.1.0 have the public types of this package by their names. So a few types stay here that do the work of
 * a room further down the table, and each counts as a part of that room: {@code ChronicleJournal} belongs to
 * {@code chronicle}, {@code JournalFiles} to {@code cycle}, {@code FileSnapshotStore} to {@code snapshot}.
 * {@code ImportRules} has the list, and the build refuses an import that runs back. A new type of a room goes into the
 * room.
 */
package io.belay.journal;
