/** The log of a {@code belay} process: its level, its formats, and its order with other output. Begin at {@link ProcessLog}. */
package io.belay.cli.log;
