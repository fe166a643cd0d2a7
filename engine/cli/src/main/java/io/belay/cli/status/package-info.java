/** {@code belay status} and {@code belay events}. */
package io.belay.cli.status;
