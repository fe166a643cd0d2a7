/**
 * Snapshot files. Begin reading at {@link io.belay.journal.FileSnapshotStore}, which assembles these classes.
 * {@link io.belay.journal.SnapshotFiles} reads snapshots without a running node.
 * <p>
 * A snapshot is one file: a header ({@link io.belay.journal.SnapshotHead}) followed by the application's data. The header holds
 * everything that a replica without entries must know about the market's history. With two files, neither could be trusted
 * without the other. The header contains the digest of the data, so the header's own digest identifies the whole snapshot. The
 * file is transferred byte for byte, and an interrupted transfer resumes at the length already received.
 * <p>
 * Invariants: a file gets its final name only when it is complete and fsynced. A snapshot of a discarded history is renamed with
 * the suffix {@code .superseded} instead of being deleted.
 */
@Internal
package io.belay.journal.snapshot;

import io.belay.support.api.Internal;
