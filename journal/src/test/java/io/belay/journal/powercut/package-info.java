/**
 * Power cuts under a running journal. A file system image is mounted through a loop device. The shutdown ioctl, without a log
 * flush, stops the file system immediately and discards dirty pages, including those of mapped files.
 * <p>
 * <b>Acknowledgements.</b> A writer appends entries, fsyncs them, and then stores the acknowledged sequence in shared memory on
 * another file system. The process that cuts the power reads it just before the ioctl, because a later fsync may falsely report
 * success. Each frame is derived from a seed, its sequence and the process that wrote it, so a stale frame under a reused
 * sequence is detected too.
 * <p>
 * <b>After a cut</b>, a new process runs {@code verify}, reads the files as an external reader, opens the journal, compares every
 * entry, appends across a roll, and repeats the checks. Each journal is cut up to three times.
 * <p>
 * <b>Variants</b> ({@code Variant}): at a random time or during an fsync; at one of five steps of a roll; after
 * {@code sync_file_range} has written later pages before earlier ones; with the image on a second file system that is also shut
 * down, to imitate a volatile device cache; during recovery; and during creation.
 * <p>
 * <b>The control group</b> omits one kind of fsync, and must lose data. The journal always detects the loss of the start of a
 * file, because later entries record what had been fsynced when they were written. It cannot detect the loss of only the most
 * recent data: the end of a rolled file, or the directory entry of a new one (seen on ext4, but not on xfs). The other replica
 * has that data.
 * <p>
 * These cuts lose whole pages. {@code PowerCutTest} and {@code QueuePowerCutTest} use simulated images to test torn sectors, and
 * pages that are truncated in the middle.
 */
package io.belay.journal.powercut;
