/** A process and its surroundings: signals, systemd, standard output, exit statuses and native libraries. */
package io.belay.support.process;
