/** The interface between a process and its environment: signals, systemd, standard output, exit statuses and native libraries. */
@Internal
package io.belay.support.process;

import io.belay.support.api.Internal;
