/**
 * Distributes published files to this machine. A file is published or removed by an <i>announcement</i>, which is a frame in the
 * files market, so all machines see the announcements in the same order.
 * <p>
 * Start reading at {@link io.belay.files.pull.FileDownloader}, which decides what to download; its workers decide from which
 * source. Callers pass in the time, so both also run in the simulator. {@link io.belay.files.pull.DirectoryFileStore} stores the
 * files.
 */
@Internal
package io.belay.files.pull;

import io.belay.support.api.Internal;
