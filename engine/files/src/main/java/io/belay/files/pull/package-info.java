/**
 * Brings each announced file to this machine. Announcements are frames of a market, so all machines have them in one order.
 * <p>
 * Where to begin: the {@link io.belay.files.pull.Puller} decides what is fetched, a {@code Pull} from whom. Both are told the
 * time, and run in the simulator. {@link io.belay.files.pull.FolderShelf} has the files.
 */
package io.belay.files.pull;
