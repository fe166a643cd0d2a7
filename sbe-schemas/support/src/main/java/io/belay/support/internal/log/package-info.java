/** Implementations of {@link java.lang.System.Logger} that keep logging off the caller's thread. Begin at {@link Loggers}. */
@Internal
package io.belay.support.internal.log;

import io.belay.support.api.Internal;
