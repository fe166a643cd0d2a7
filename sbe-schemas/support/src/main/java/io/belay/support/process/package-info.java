/** The interface between a process and its environment: signals, systemd, standard output, exit statuses and native libraries. */
package io.belay.support.process;
