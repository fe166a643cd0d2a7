/** The benchmark of files between peers, of the cold tier, and of a rebuild from it. */
package io.belay.bench.files;
